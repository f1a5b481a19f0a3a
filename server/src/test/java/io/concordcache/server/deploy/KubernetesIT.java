package io.concordcache.server.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the Kubernetes manifests and replaces all pods while a client writes. Each pod gets a new address, and all but
 * one an empty disk.
 */
@Timeout(300)
@Tag("system")
@Tag("long")
class KubernetesIT {
    /** Three pods, the three that replace them, and a client. */
    private static final int HOSTS = 7;

    @TempDir
    Path directory;

    private static void replaceUnderLoad(
            KubernetesSimulator platform, StatefulSet set, List<String> command, PodSpec client) throws IOException {
        platform.start(set, command);
        Process shop = platform.start("client", "", client, Shop.COMMAND);
        BufferedReader said = shop.inputReader();
        assertThat(said.readLine()).isEqualTo("open");
        platform.replaceAll(set, command);
        shop.getOutputStream().close();
        String result = said.readLine();
        System.out.println(result);
        assertThat(result).matches("acknowledged \\d{2,}, lost 0, longest gap \\d+ ms");
    }

    private static PodSpec podOf(StatefulSet set) {
        return set.getSpec().getTemplate().getSpec();
    }

    private static PodSpec client() throws IOException {
        return Recipes.only(Deployment.class, "client.yaml")
                .getSpec()
                .getTemplate()
                .getSpec();
    }

    @Test
    void serversWithoutVolumesLoseNothing() throws Exception {
        StatefulSet servers = Recipes.only(StatefulSet.class, "servers-memory.yaml");
        try (KubernetesSimulator platform = new KubernetesSimulator(directory, HOSTS)) {
            replaceUnderLoad(
                    platform,
                    servers,
                    Recipes.command(podOf(servers).getContainers().get(0)),
                    client());
            assertThat(platform.run("concord-0.concord", "concord status")).contains("leader", "concord-2");
        }
    }

    @Test
    void serversWithTlsLoseNothing() throws Exception {
        StatefulSet servers = Recipes.only(StatefulSet.class, "servers-tls.yaml");
        try (KubernetesSimulator platform = new KubernetesSimulator(directory, HOSTS)) {
            applyCertificates(platform, new TestCa("concord-authority"));
            replaceUnderLoad(
                    platform,
                    servers,
                    Recipes.command(podOf(servers).getContainers().get(0)),
                    tlsClient());
            assertThat(platform.run("concord-0.concord", "concord status")).contains("leader", "concord-2");
        }
    }

    @Test
    void addingAndRemovingAShardLosesNothing() throws Exception {
        StatefulSet home = Recipes.only(StatefulSet.class, "servers-tls.yaml");
        List<HasMetadata> shard = Recipes.shard("b", "servers-tls.yaml");
        List<String> command = Recipes.command(podOf(home).getContainers().get(0));
        TestCa authority = new TestCa("concord-authority");
        try (KubernetesSimulator platform = new KubernetesSimulator(directory, HOSTS)) {
            applyCertificates(platform, authority);
            issue(platform, authority, Recipes.only(Certificate.class, shard));
            platform.start(home, command);
            platform.start(Recipes.only(StatefulSet.class, shard), command);
            Process shop = platform.start("client", "", tlsClient(), Shop.PARTITIONED_COMMAND);
            BufferedReader said = shop.inputReader();
            assertThat(said.readLine()).as("%s", platform.logs()).isEqualTo("open");

            assertThat(exec(platform, "concord shards add")).contains("concord-b-0.concord-b:7800");
            assertThat(exec(platform, "concord shards remove")).contains("home").doesNotContain("concord-b");
            for (int i = 0; i < 3; i++) {
                platform.kill("concord-b-" + i + ".concord-b");
            }

            shop.getOutputStream().close();
            String result = said.readLine();
            System.out.println(result);
            assertThat(result).as("%s", platform.logs()).matches("acknowledged \\d{2,}, lost 0, longest gap \\d+ ms");
        }
    }

    /** Runs a command of the page, with a longer timeout because all pods share this machine's CPUs. */
    private static String exec(KubernetesSimulator platform, String prefix) throws IOException, InterruptedException {
        long began = System.nanoTime();
        String output = platform.run("concord-0.concord", Recipes.execCommand(prefix) + " --timeout 30s");
        System.out.println(prefix + " took " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) + " ms");
        return output;
    }

    private static PodSpec tlsClient() throws IOException {
        PodSpec client = client();
        PodSpec tls = Recipes.tlsOfApplications();
        client.getContainers().get(0).getEnv().addAll(tls.getContainers().get(0).getEnv());
        client.getContainers().get(0).setVolumeMounts(tls.getContainers().get(0).getVolumeMounts());
        client.setVolumes(tls.getVolumes());
        return client;
    }

    /** Creates the secrets and the access file of certificates.yaml. */
    private void applyCertificates(KubernetesSimulator platform, TestCa authority) throws IOException {
        for (String name : List.of("concord-servers", "concord-shop")) {
            issue(platform, authority, Recipes.certificate(name));
        }
        ConfigMap access = Recipes.only(ConfigMap.class, "certificates.yaml");
        Path files = Files.createDirectory(directory.resolve("access"));
        access.getData().forEach((name, text) -> write(files.resolve(name), text));
        platform.put(access.getMetadata().getName(), files);
    }

    /** Creates a certificate's secret, with files as cert-manager writes them. */
    private void issue(KubernetesSimulator platform, TestCa authority, Certificate certificate) throws IOException {
        String name = certificate.getSpec().getSecretName();
        List<String> hosts = certificate.getSpec().getDnsNames();
        TlsSettings made =
                authority.write(directory.resolve(name + "-made"), authority.issue("", hosts.toArray(new String[0])));
        Path secret = Files.createDirectory(directory.resolve(name));
        Files.copy(Path.of(String.valueOf(made.certificate())), secret.resolve("tls.crt"));
        Files.copy(Path.of(String.valueOf(made.key())), secret.resolve("tls.key"));
        Files.copy(Path.of(String.valueOf(made.trust())), secret.resolve("ca.crt"));
        platform.put(name, secret);
    }

    private static void write(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void membersInAnApplicationLoseNothing() throws Exception {
        StatefulSet application = Recipes.only(StatefulSet.class, "embedded.yaml");
        PodSpec client = client();
        String members = Recipes.variable(podOf(application).getContainers().get(0), "CONCORD_MEMBERS");
        client.getContainers().get(0).getEnv().stream()
                .filter(variable -> variable.getName().equals("CONCORD_SERVERS"))
                .forEach(variable -> variable.setValue(members));
        try (KubernetesSimulator platform = new KubernetesSimulator(directory, HOSTS)) {
            replaceUnderLoad(platform, application, Shop.COMMAND, client);
        }
    }

    /** From three instances to five, all replaced by others, and down to one. */
    @Test
    void scalingADeploymentLosesNothing() throws Exception {
        Deployment application = Recipes.only(Deployment.class, "deployment.yaml");
        Service service = Recipes.only(Service.class, "deployment.yaml");
        PodSpec client = client();
        client.getContainers().get(0).getEnv().stream()
                .filter(variable -> variable.getName().equals("CONCORD_SERVERS"))
                .forEach(variable -> variable.setValue(service.getMetadata().getName() + ":7800"));
        try (KubernetesSimulator platform = new KubernetesSimulator(directory, 11)) {
            Deque<String> running = new ArrayDeque<>();
            for (int i = 0; i < application.getSpec().getReplicas(); i++) {
                running.add(platform.startOne(application, service, Shop.COMMAND));
            }
            running.forEach(platform::awaitReady);
            Process shop = platform.start("client", "", client, Shop.COMMAND);
            BufferedReader said = shop.inputReader();
            assertThat(said.readLine()).isEqualTo("open");
            for (int i = 0; i < 2; i++) {
                running.add(platform.startOne(application, service, Shop.COMMAND));
                platform.awaitReady(running.getLast());
            }
            for (int i = 0; i < 5; i++) {
                running.add(platform.startOne(application, service, Shop.COMMAND));
                platform.awaitReady(running.getLast());
                platform.terminate(running.remove());
            }
            while (running.size() > 1) {
                platform.terminate(running.remove());
            }
            shop.getOutputStream().close();
            String result = said.readLine();
            System.out.println(result);
            assertThat(result).as("%s", platform.logs()).matches("acknowledged \\d{2,}, lost 0, longest gap \\d+ ms");
        }
    }
}
