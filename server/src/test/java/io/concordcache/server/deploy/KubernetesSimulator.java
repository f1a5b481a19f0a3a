package io.concordcache.server.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.cluster.Network;
import io.concordcache.server.CdsArchive;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Simulates Kubernetes: runs the containers of manifests as processes, each in its own network namespace with a fresh
 * address, provides their host names, and calls their probes. Needs root and {@code ip}.
 *
 * <p>Images, users, CPU limits, network policies and the scheduler are not simulated.
 */
final class KubernetesSimulator implements AutoCloseable {
    /** {@code ip netns} mounts a namespace's files from here over those in /etc. */
    private static final Path FILES_OF_HOSTS = Path.of("/etc/netns");

    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final String IMAGE_HOME = "/opt/concord";
    private static final Path HOME = Path.of("target/concord").toAbsolutePath();

    private final Path directory;
    private final Network network;
    private final int hosts;
    private final Map<String, Pod> pods = new LinkedHashMap<>();
    private final Map<String, Path> secrets = new LinkedHashMap<>();
    private int used;

    /**
     * A running pod.
     *
     * @param name its host name
     * @param service the name that resolves to all pods of its kind; empty for none
     */
    private record Pod(
            String name,
            String service,
            int host,
            PodSpec spec,
            Map<String, String> environment,
            Process process,
            Path log) {}

    /**
     * @param directory for volumes and logs
     * @param hosts the maximum number of pods, including terminated ones
     */
    KubernetesSimulator(Path directory, int hosts) throws IOException {
        this.directory = directory;
        this.hosts = hosts;
        removeLeftovers();
        this.network = new Network(hosts + 1); // the last address is the node's
        publish();
    }

    private static void removeLeftovers() throws IOException {
        if (Files.isDirectory(FILES_OF_HOSTS)) {
            try (DirectoryStream<Path> left = Files.newDirectoryStream(FILES_OF_HOSTS, "concord-test-*")) {
                for (Path host : left) {
                    long owner = Long.parseLong(host.getFileName().toString().split("-")[2]);
                    if (ProcessHandle.of(owner).isEmpty()) {
                        remove(host);
                    }
                }
            }
        }
    }

    private static void remove(Path host) throws IOException {
        Files.deleteIfExists(host.resolve("hosts"));
        Files.deleteIfExists(host);
    }

    private Path filesOf(int host) {
        return FILES_OF_HOSTS.resolve(network.in(host).get(3));
    }

    /**
     * Writes the names of all pods to each hosts file, in place, because running processes keep the file that they
     * started with.
     */
    private void publish() throws IOException {
        StringBuilder names = new StringBuilder("127.0.0.1 localhost\n");
        pods.values().forEach(pod -> names.append(address(pod.host) + " " + pod.name + " " + pod.service + "\n"));
        for (int host = 1; host <= hosts; host++) {
            Files.createDirectories(filesOf(host));
            Files.writeString(filesOf(host).resolve("hosts"), names);
        }
    }

    private String address(int host) {
        return network.member(host).host();
    }

    /** Registers files that containers can mount by this name, as a Secret or ConfigMap. */
    void put(String name, Path files) {
        secrets.put(name, files);
    }

    /** Starts all pods of a set at once. */
    void start(StatefulSet set, List<String> command) throws IOException {
        assertThat(set.getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
        for (int i = 0; i < set.getSpec().getReplicas(); i++) {
            start(set, i, command);
        }
        for (int i = 0; i < set.getSpec().getReplicas(); i++) {
            awaitReady(name(set, i));
        }
    }

    private void start(StatefulSet set, int number, List<String> command) throws IOException {
        PodSpec spec = set.getSpec().getTemplate().getSpec();
        start(set.getMetadata().getName() + "-" + number, "." + set.getSpec().getServiceName(), spec, command);
    }

    private static String name(StatefulSet set, int number) {
        return set.getMetadata().getName() + "-" + number + "." + set.getSpec().getServiceName();
    }

    /** Starts one more pod of a deployment, and returns its new name. The service lists it if it selects the pod's labels. */
    String startOne(Deployment of, Service service, List<String> command) throws IOException {
        boolean selected = of.getSpec()
                .getTemplate()
                .getMetadata()
                .getLabels()
                .entrySet()
                .containsAll(service.getSpec().getSelector().entrySet());
        String name = of.getMetadata().getName() + "-" + Integer.toHexString(1_000_000 + used);
        var _ = start(
                name,
                "",
                selected ? service.getMetadata().getName() : "",
                of.getSpec().getTemplate().getSpec(),
                command);
        return name;
    }

    /** Starts a pod at a new address, with empty volumes unless it has earlier ones. */
    Process start(String name, String domain, PodSpec spec, List<String> command) throws IOException {
        return start(name, domain, "", spec, command);
    }

    private Process start(String name, String domain, String service, PodSpec spec, List<String> command)
            throws IOException {
        int host = ++used;
        assertThat(host).isLessThanOrEqualTo(hosts);
        Container container = spec.getContainers().get(0);
        Map<String, String> paths = new LinkedHashMap<>(Map.of(IMAGE_HOME, HOME.toString()));
        for (VolumeMount mount : container.getVolumeMounts()) {
            paths.put(mount.getMountPath(), volume(name, spec, mount.getName()).toString());
        }
        List<String> words = new ArrayList<>(network.in(host));
        command.forEach(word -> words.add(here(word, paths)));
        String archive = command.get(0).endsWith("concord") ? " " + CdsArchive.OPTIONS : "";
        Map<String, String> environment = new LinkedHashMap<>(Map.of(
                "PATH", HOME.resolve("bin") + ":" + System.getenv("PATH"),
                "JAVA_HOME", System.getProperty("java.home"),
                "JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 " + memory(container) + archive));
        for (EnvVar variable : container.getEnv()) {
            String value = variable.getValue();
            environment.put(variable.getName(), value == null ? field(variable, name) : here(value, paths));
        }
        Path log = directory.resolve(name + "-" + host + ".log");
        Process process =
                builder(words, environment).redirectError(log.toFile()).start();
        pods.put(name + domain, new Pod(name + domain, service, host, spec, environment, process, log));
        publish();
        return process;
    }

    private static ProcessBuilder builder(List<String> words, Map<String, String> environment) {
        ProcessBuilder builder = new ProcessBuilder(words);
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder;
    }

    private static String field(EnvVar variable, String podName) {
        assertThat(variable.getValueFrom().getFieldRef().getFieldPath()).isEqualTo("metadata.name");
        return podName;
    }

    private static String memory(Container container) {
        Quantity limit = container.getResources() == null
                ? new Quantity("1Gi")
                : container.getResources().getLimits().get("memory");
        return "-XX:MaxRAM=" + Quantity.getAmountInBytes(limit).toBigInteger();
    }

    /** Maps the container's paths to this machine. */
    private static String here(String text, Map<String, String> paths) {
        String found = text;
        for (Map.Entry<String, String> path : paths.entrySet()) {
            if (found.startsWith(path.getKey() + "/") || found.equals(path.getKey())) {
                return path.getValue() + found.substring(path.getKey().length());
            }
        }
        return found;
    }

    private Path volume(String pod, PodSpec spec, String name) throws IOException {
        Path secret = spec.getVolumes().stream()
                .filter(volume -> volume.getName().equals(name))
                .map(volume -> volume.getSecret() != null
                        ? volume.getSecret().getSecretName()
                        : volume.getConfigMap() != null ? volume.getConfigMap().getName() : "")
                .filter(source -> !source.isEmpty())
                .map(source -> Objects.requireNonNull(secrets.get(source), source))
                .findFirst()
                .orElse(null);
        if (secret != null) {
            return secret;
        }
        boolean endsWithPod = spec.getVolumes().stream()
                .anyMatch(volume -> volume.getName().equals(name) && volume.getEmptyDir() != null);
        Path own = volumes(pod).resolve(endsWithPod ? name + "-" + used : name);
        Files.createDirectories(own.resolve("lost+found")); // as on a new file system
        return own;
    }

    private Path volumes(String pod) {
        return directory.resolve("volumes").resolve(pod);
    }

    /**
     * Replaces the pods of a set one at a time, in reverse order. The first to be replaced keeps its volumes; the
     * others lose them.
     */
    void replaceAll(StatefulSet set, List<String> command) throws IOException {
        int last = set.getSpec().getReplicas() - 1;
        for (int i = last; i >= 0; i--) {
            terminate(name(set, i));
            if (i != last) {
                Disks.delete(volumes(set.getMetadata().getName() + "-" + i));
            }
            long began = System.nanoTime();
            start(set, i, command);
            awaitReady(name(set, i));
            System.out.println(name(set, i) + " was ready after "
                    + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) + " ms");
        }
    }

    /** Terminates a pod with its grace period, as {@code kubectl delete pod} does, and removes its address. */
    void terminate(String name) throws IOException {
        Pod pod = Objects.requireNonNull(pods.remove(name));
        pod.process.destroy();
        try {
            long grace = pod.spec.getTerminationGracePeriodSeconds();
            assertThat(pod.process.waitFor(grace, TimeUnit.SECONDS))
                    .as("%s ended within its grace period", name)
                    .isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        publish();
    }

    /** Crashes a pod and removes its address, as when its node is lost and deleted. */
    void kill(String name) throws IOException {
        Objects.requireNonNull(pods.remove(name))
                .process
                .destroyForcibly()
                .onExit()
                .join();
        publish();
    }

    /** Waits until the readiness probe fails. */
    void awaitNotReady(String name) {
        Pod pod = Objects.requireNonNull(pods.get(name));
        Container container = pod.spec.getContainers().get(0);
        await(name).atMost(PATIENCE).until(() -> !passes(pod, container, container.getReadinessProbe()));
    }

    void awaitReady(String name) {
        Pod pod = Objects.requireNonNull(pods.get(name));
        Container container = pod.spec.getContainers().get(0);
        if (container.getStartupProbe() != null) {
            awaitProbe(pod, container, container.getStartupProbe());
        }
        awaitProbe(pod, container, container.getReadinessProbe());
        if (container.getLivenessProbe() != null) {
            awaitProbe(pod, container, container.getLivenessProbe());
        }
    }

    private void awaitProbe(Pod pod, Container container, Probe probe) {
        try {
            await(pod.name)
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> {
                        assertThat(pod.process.isAlive())
                                .as("%s: %s", pod.name, log(pod))
                                .isTrue();
                        return passes(pod, container, probe);
                    });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(pod.name + " is not ready; all say: " + logs(), e);
        }
    }

    /** Returns the standard error of all running pods. */
    String logs() {
        return pods.values().stream().map(pod -> pod.name + ": " + log(pod)).collect(Collectors.joining("\n"));
    }

    private static String log(Pod pod) {
        try {
            return Files.readString(pod.log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean passes(Pod pod, Container container, Probe probe) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>();
        HTTPGetAction get = probe.getHttpGet();
        if (get == null) {
            words.addAll(network.in(pod.host));
            words.addAll(probe.getExec().getCommand());
        } else {
            String scheme = get.getScheme() == null ? "http" : get.getScheme().toLowerCase(Locale.ROOT);
            words.addAll(network.in(hosts + 1));
            // The kubelet does not verify certificates either.
            words.addAll(List.of("curl", "-fsSk", "-m", String.valueOf(probe.getTimeoutSeconds())));
            words.add(scheme + "://" + address(pod.host) + ":" + port(container, get.getPort()) + get.getPath());
        }
        Process process = new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        return process.waitFor() == 0;
    }

    private static int port(Container container, IntOrString port) {
        return port.getIntVal() != null
                ? port.getIntVal()
                : container.getPorts().stream()
                        .filter(named -> port.getStrVal().equals(named.getName()))
                        .map(ContainerPort::getContainerPort)
                        .findFirst()
                        .orElseThrow();
    }

    /** Runs a command in the container of a pod, as {@code kubectl exec} does, and returns what it prints. */
    String run(String name, String line) throws IOException, InterruptedException {
        Pod pod = Objects.requireNonNull(pods.get(name));
        return run(pod, line, pod.environment);
    }

    /** Runs a command as {@code kubectl debug} does: in the pod's network, without the variables of its container. */
    String debug(String name, String line) throws IOException, InterruptedException {
        Pod pod = Objects.requireNonNull(pods.get(name));
        Map<String, String> environment = new LinkedHashMap<>(pod.environment);
        environment.keySet().retainAll(List.of("PATH", "JAVA_HOME", "JDK_JAVA_OPTIONS"));
        return run(pod, line, environment);
    }

    private String run(Pod pod, String line, Map<String, String> environment) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(network.in(pod.host));
        words.addAll(List.of(line.split(" ")));
        Process process = builder(words, environment)
                .redirectError(ProcessBuilder.Redirect.appendTo(pod.log.toFile()))
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .as("%s says: %s; %s", line, said, log(pod))
                .isZero();
        return said;
    }

    @Override
    public void close() throws IOException {
        pods.values().forEach(pod -> pod.process.destroyForcibly());
        for (Pod pod : pods.values()) {
            pod.process.onExit().join();
        }
        for (int host = 1; host <= hosts; host++) {
            remove(filesOf(host));
        }
        network.close();
    }
}
