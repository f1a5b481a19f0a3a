package io.concordcache.server.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** deployment.yaml beyond the first start. A pod that finds fewer than three addresses waits 30 s, so these tests take minutes. */
@Timeout(420)
@Tag("system")
@Tag("long")
class DeploymentLifecycleIT {
    private Deployment application;
    private Service service;
    private KubernetesSimulator platform;

    @BeforeEach
    void readManifest(@TempDir Path directory) throws IOException {
        application = Recipes.only(Deployment.class, "deployment.yaml");
        service = Recipes.only(Service.class, "deployment.yaml");
        platform = new KubernetesSimulator(directory, 8);
    }

    @AfterEach
    void killPods() throws IOException {
        platform.close();
    }

    private List<String> startPods(int count) throws IOException {
        List<String> pods = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            pods.add(platform.startOne(application, service, Shop.COMMAND));
        }
        return pods;
    }

    private String startReadyPod() throws IOException {
        String pod = startPods(1).get(0);
        platform.awaitReady(pod);
        return pod;
    }

    private void write(String pod) throws Exception {
        platform.debug(pod, "concord cache create orders");
        platform.debug(pod, "concord put orders k shipped");
    }

    private void assertHasData(String pod) throws Exception {
        assertThat(platform.debug(pod, "concord get orders k")).contains("shipped");
    }

    /** One pod at a time, as {@code maxSurge: 1} and {@code maxUnavailable: 0} have it. */
    @Test
    void rollsOutOverAVersionWithoutConcordAndRestartsAtOneReplica() throws Exception {
        Deployment before = Recipes.only(Deployment.class, "deployment.yaml");
        before.getSpec()
                .getTemplate()
                .getMetadata()
                .setLabels(before.getSpec().getSelector().getMatchLabels());
        List<String> old = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            old.add(platform.startOne(before, service, List.of("cat"))); // runs, and does not listen on 7800
        }

        List<String> pods = new ArrayList<>();
        for (String replaced : old) {
            pods.add(startReadyPod());
            if (pods.size() == 1) {
                write(pods.get(0));
            }
            platform.terminate(replaced);
        }
        assertHasData(pods.get(2));
        assertThat(platform.debug(pods.get(2), "concord members list").lines()).hasSize(1 + 3);

        platform.terminate(pods.get(0));
        platform.terminate(pods.get(1));
        String restarted = startReadyPod(); // kubectl rollout restart
        platform.terminate(pods.get(2));
        assertHasData(restarted);

        platform.kill(restarted);
        assertThat(platform.debug(startReadyPod(), "concord cache list")).contains("no caches");
    }

    @Test
    void continuesAfterTwoOfThreePodsAreLost() throws Exception {
        List<String> pods = startPods(3);
        pods.forEach(platform::awaitReady);
        String survivor = pods.get(2);
        write(survivor);
        assertHasData(survivor);

        platform.kill(pods.get(0));
        platform.kill(pods.get(1));
        List<String> replacements = startPods(2);
        platform.awaitNotReady(survivor);
        platform.debug(survivor, Recipes.debugCommand());

        platform.awaitReady(survivor);
        for (String pod : replacements) {
            platform.awaitReady(pod);
            assertHasData(pod);
        }

        // The other documented way: scale to zero, and start empty.
        for (String pod : replacements) {
            platform.kill(pod);
        }
        platform.terminate(survivor);
        List<String> empty = startPods(3);
        empty.forEach(platform::awaitReady);
        assertThat(platform.debug(empty.get(0), "concord cache list")).contains("no caches");
    }
}
