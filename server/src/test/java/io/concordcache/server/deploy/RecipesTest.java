package io.concordcache.server.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.config.ServerSettings;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.StoreSettings;
import io.concordcache.raft.store.Member;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.certmanager.api.model.v1.CertificateSpec;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the platforms and the product accept the recipes of docs/deploy, and that the files agree with each
 * other.
 */
@Tag("slow")
class RecipesTest {
    private static final String PAGE = "docs/deploy.md";

    private static List<Path> manifests() throws IOException {
        try (Stream<Path> files = Files.list(Recipes.KUBERNETES)) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("manifests")
    void theSchemaHasEachField(Path manifest) throws IOException {
        assertThat(Recipes.read(manifest)).isNotEmpty();
        assertThat(Files.readString(Recipes.ROOT.resolve(PAGE)))
                .contains("(deploy/kubernetes/" + manifest.getFileName() + ")");
    }

    @Test
    void anUnknownFieldIsRejected() throws IOException {
        String manifest = Files.readString(Recipes.KUBERNETES.resolve("servers.yaml"));
        assertThatThrownBy(() -> Recipes.objects(manifest.replace("readinessProbe", "readynessProbe")))
                .hasMessageContaining("readynessProbe");
    }

    private static StatefulSet set(String manifest) throws IOException {
        return Recipes.only(StatefulSet.class, manifest);
    }

    private static Container container(String manifest) throws IOException {
        return set(manifest).getSpec().getTemplate().getSpec().getContainers().get(0);
    }

    /** Resolves the values as Kubernetes passes them to the first pod. */
    private static Map<String, String> variables(Container container, String pod) {
        Map<String, String> all = new TreeMap<>();
        container
                .getEnv()
                .forEach(variable -> all.put(variable.getName(), Objects.requireNonNullElse(variable.getValue(), pod)));
        return all;
    }

    private static StoreSettings application(Map<String, String> variables) {
        return new SettingsLoader(variables, Map.of())
                .load(null, RecipesTest.class.getClassLoader(), null)
                .node();
    }

    private static MemberSettings server(Container container, String pod) {
        return ServerSettings.load(new SettingsLoader(variables(container, pod), Map.of()), null, Map.of())
                .member();
    }

    private static void isFirstOf(StatefulSet set, MemberSettings settings) {
        ClusterSettings cluster = Objects.requireNonNull(settings.cluster());
        String name = set.getMetadata().getName();
        String domain = "." + set.getSpec().getServiceName();
        assertThat(cluster.self()).isEqualTo(new Member(name + "-0", name + "-0" + domain, 7800));
        assertThat(cluster.members())
                .hasSize(set.getSpec().getReplicas())
                .allSatisfy(member -> assertThat(member.host()).isEqualTo(member.id() + domain));
    }

    @ParameterizedTest
    @ValueSource(strings = {"servers.yaml", "servers-memory.yaml", "servers-tls.yaml"})
    void serverSettingsAreValid(String manifest) throws IOException {
        isFirstOf(set(manifest), server(container(manifest), "concord-0"));
    }

    @Test
    void applicationSettingsAreValid() throws IOException {
        isFirstOf(set("embedded.yaml"), (MemberSettings) application(variables(container("embedded.yaml"), "shop-0")));
        Map<String, String> client = variables(
                Recipes.only(Deployment.class, "client.yaml")
                        .getSpec()
                        .getTemplate()
                        .getSpec()
                        .getContainers()
                        .get(0),
                "");
        assertThat(application(client)).isInstanceOf(ClientSettings.class);
        client.putAll(variables(Recipes.tlsOfApplications().getContainers().get(0), ""));
        assertThat(((ClientSettings) application(client)).tls()).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({
        "service.yaml, servers.yaml",
        "service.yaml, servers-memory.yaml",
        "service.yaml, servers-tls.yaml",
        "embedded.yaml, embedded.yaml"
    })
    void allSelectorsMatchTheSamePods(String around, String manifest) throws IOException {
        StatefulSet set = set(manifest);
        Map<String, String> labels = set.getSpec().getTemplate().getMetadata().getLabels();
        Service service = Recipes.only(Service.class, around);
        assertThat(service.getMetadata().getName()).isEqualTo(set.getSpec().getServiceName());
        assertThat(service.getSpec().getClusterIP()).isEqualTo("None");
        assertThat(service.getSpec().getPublishNotReadyAddresses()).isTrue();
        assertThat(List.of(
                        set.getSpec().getSelector().getMatchLabels(),
                        service.getSpec().getSelector(),
                        Recipes.only(PodDisruptionBudget.class, around)
                                .getSpec()
                                .getSelector()
                                .getMatchLabels(),
                        Recipes.only(NetworkPolicy.class, around)
                                .getSpec()
                                .getPodSelector()
                                .getMatchLabels()))
                .allMatch(labels::equals);
    }

    private static PodTemplateSpec template(String manifest) throws IOException {
        return manifest.equals("deployment.yaml")
                ? Recipes.only(Deployment.class, manifest).getSpec().getTemplate()
                : set(manifest).getSpec().getTemplate();
    }

    @ParameterizedTest
    @ValueSource(strings = {"servers.yaml", "embedded.yaml", "deployment.yaml"})
    void membersAreSpreadOverNodes(String manifest) throws IOException {
        PodTemplateSpec template = template(manifest);
        assertThat(template.getSpec().getTopologySpreadConstraints())
                .singleElement()
                .satisfies(spread -> {
                    assertThat(spread.getTopologyKey()).isEqualTo("kubernetes.io/hostname");
                    assertThat(template.getMetadata().getLabels())
                            .containsAllEntriesOf(spread.getLabelSelector().getMatchLabels());
                });
    }

    /** The default /dev/shm of a container is too small, and members would fall back to the disk of the node. */
    @ParameterizedTest
    @ValueSource(strings = {"servers-memory.yaml", "embedded.yaml", "deployment.yaml"})
    void membersWithoutDisksKeepTheirFilesInMemory(String manifest) throws IOException {
        PodSpec pod = template(manifest).getSpec();
        assertThat(pod.getContainers().get(0).getVolumeMounts())
                .anyMatch(mount -> mount.getMountPath().equals("/dev/shm")
                        && mount.getName().equals("shm"));
        assertThat(pod.getVolumes())
                .anyMatch(volume -> volume.getName().equals("shm")
                        && "Memory".equals(volume.getEmptyDir().getMedium()));
    }

    /** The selector of a Deployment is immutable, so it matches the pods from before Concord too. */
    @Test
    void theServiceOfTheDeploymentSelectsOnlyPodsWithConcord() throws IOException {
        Deployment deployment = Recipes.only(Deployment.class, "deployment.yaml");
        assertThat(Recipes.only(Service.class, "deployment.yaml").getSpec().getSelector())
                .isEqualTo(template("deployment.yaml").getMetadata().getLabels())
                .hasSizeGreaterThan(
                        deployment.getSpec().getSelector().getMatchLabels().size());
    }

    @Test
    void theCertificateOfTheServersNamesTheirHosts() throws IOException {
        List<String> hosts = Stream.of(Recipes.variable(container("servers-tls.yaml"), "CONCORD_MEMBERS")
                        .split(","))
                .map(member -> Member.parse(member).host())
                .toList();
        Certificate certificate = Recipes.certificate("concord-servers");
        assertThat(certificate.getSpec().getDnsNames()).isEqualTo(hosts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"servers.yaml", "servers-memory.yaml", "servers-tls.yaml"})
    void anAddedShardHasItsOwnPodsAndTheSameClusterName(String manifest) throws IOException {
        List<HasMetadata> shard = Recipes.shard("b", manifest);
        assertThat(shard).allMatch(object -> object.getMetadata().getName().startsWith("concord-b"));
        StatefulSet set = Recipes.only(StatefulSet.class, shard);
        MemberSettings settings =
                server(set.getSpec().getTemplate().getSpec().getContainers().get(0), "concord-b-0");
        isFirstOf(set, settings);
        assertThat(settings.clusterName())
                .isEqualTo(server(container(manifest), "concord-0").clusterName());
        Service service = Recipes.only(Service.class, shard);
        assertThat(service.getMetadata().getName()).isEqualTo(set.getSpec().getServiceName());
        assertThat(List.of(
                        set.getSpec().getTemplate().getMetadata().getLabels(),
                        set.getSpec().getSelector().getMatchLabels(),
                        service.getSpec().getSelector(),
                        Recipes.only(PodDisruptionBudget.class, shard)
                                .getSpec()
                                .getSelector()
                                .getMatchLabels()))
                .containsOnly(Map.of("app", "concord-b"));
        assertThat(Recipes.execCommand("concord shards add"))
                .endsWith(Objects.requireNonNull(settings.cluster()).members().stream()
                        .map(Member::address)
                        .collect(Collectors.joining(",", " b ", "")));
    }

    @Test
    void anAddedShardAdmitsItselfTheHomeShardAndClients() throws IOException {
        assertThat(Recipes.shard("b", "servers.yaml").stream()
                        .filter(NetworkPolicy.class::isInstance)
                        .map(policy -> ((NetworkPolicy) policy).getSpec())
                        .filter(policy ->
                                policy.getPodSelector().getMatchLabels().equals(Map.of("app", "concord-b")))
                        .flatMap(policy -> policy.getIngress().stream())
                        .flatMap(rule -> rule.getFrom().stream())
                        .map(peer -> peer.getPodSelector().getMatchLabels()))
                .containsExactlyInAnyOrder(
                        Map.of("app", "concord-b"), Map.of("app", "concord"), Map.of("concord-client", "true"));
    }

    @Test
    void theHomeShardAdmitsAnAddedShard() throws IOException {
        assertThat(Recipes.shard("b", "servers.yaml").stream()
                        .filter(NetworkPolicy.class::isInstance)
                        .map(policy -> ((NetworkPolicy) policy).getSpec())
                        .filter(policy ->
                                policy.getPodSelector().getMatchLabels().equals(Map.of("app", "concord")))
                        .map(policy -> policy.getIngress()
                                .get(0)
                                .getFrom()
                                .get(0)
                                .getPodSelector()
                                .getMatchLabels()))
                .containsExactly(Map.of("app", "concord-b"));
    }

    @Test
    void anAddedShardHasItsOwnCertificateFromTheSameIssuer() throws IOException {
        List<HasMetadata> shard = Recipes.shard("b", "servers-tls.yaml");
        CertificateSpec certificate = Recipes.only(Certificate.class, shard).getSpec();
        assertThat(certificate.getDnsNames())
                .containsExactly("concord-b-0.concord-b", "concord-b-1.concord-b", "concord-b-2.concord-b");
        assertThat(certificate.getIssuerRef())
                .isEqualTo(Recipes.certificate("concord-servers").getSpec().getIssuerRef());
        PodSpec pod =
                Recipes.only(StatefulSet.class, shard).getSpec().getTemplate().getSpec();
        assertThat(certificate.getSecretName()).isEqualTo("concord-b-servers");
        assertThat(pod.getVolumes())
                .anyMatch(volume -> volume.getSecret() != null
                        && volume.getSecret().getSecretName().equals(certificate.getSecretName()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "home", "B", "1", "a/b", "a.b"})
    void anInvalidShardNameIsRejected(String name) {
        assertThatThrownBy(() -> Recipes.shard(name, "servers.yaml")).hasMessageContaining("NAME has up to 40");
    }

    /** The variants are copies of one file, so that each can be used as it is. */
    @ParameterizedTest
    @ValueSource(strings = {"servers-memory.yaml", "servers-tls.yaml"})
    void theVariantsDifferOnlyInDisksAndTls(String manifest) throws IOException {
        assertThat(common(manifest)).isEqualTo(common("servers.yaml"));
    }

    private static HasMetadata common(String manifest) throws IOException {
        StatefulSet set = set(manifest);
        set.getSpec().setVolumeClaimTemplates(null);
        set.getSpec().getTemplate().getSpec().setVolumes(null);
        Container container =
                set.getSpec().getTemplate().getSpec().getContainers().get(0);
        container.setVolumeMounts(null);
        container.setPorts(null);
        container.setResources(null); // without a disk, the log and the snapshots take memory too
        container.getEnv().stream()
                .filter(variable -> variable.getName().equals("CONCORD_JAVA_OPTS"))
                .forEach(options -> options.setValue(options.getValue().replaceAll("Percentage=\\d+", "")));
        container
                .getEnv()
                .removeIf(variable ->
                        variable.getName().matches("CONCORD_(DIRECTORY|PLAINTEXT|ADMIN|ACCESS_FILE|SERVERS|TLS_.*)"));
        Stream.of(container.getStartupProbe(), container.getReadinessProbe(), container.getLivenessProbe())
                .forEach(probe -> {
                    probe.setExec(null);
                    probe.setHttpGet(null);
                });
        return set;
    }

    @Test
    @Tag("system")
    void systemdAcceptsTheUnit(@TempDir Path directory) throws Exception {
        String unit = Files.readString(Recipes.DEPLOY.resolve("concord.service"));
        assertThat(verify(directory, unit)).isEmpty();
        assertThat(verify(directory, unit.replace("StateDirectory", "StateDirektory")))
                .contains("StateDirektory");
    }

    /** Returns the problems of a unit, after replacing its program with one that exists. */
    private static String verify(Path directory, String unit) throws IOException, InterruptedException {
        Path file = Files.writeString(
                directory.resolve("concord.service"), unit.replace("/opt/concord/bin/concord", "/bin/true"));
        Process process = new ProcessBuilder("systemd-analyze", "verify", "--man=no", file.toString())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return said;
    }

    @Test
    void theUnitsConfigFileIsValid(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("concord.yaml"), Recipes.block("member: a:7800"));
        MemberSettings member = ServerSettings.load(new SettingsLoader(Map.of(), Map.of()), file.toString(), Map.of())
                .member();
        assertThat(Objects.requireNonNull(member.cluster()).members()).hasSize(3);
    }

    /** Without these options the JVM caches a member's old address for 30 s. */
    @ParameterizedTest
    @ValueSource(strings = {"servers.yaml", "embedded.yaml", "deployment.yaml", "client.yaml"})
    void newAddressesAreFoundAtOnce(String manifest) throws IOException {
        assertThat(Files.readString(Recipes.KUBERNETES.resolve(manifest)))
                .contains("-Dsun.net.inetaddr.ttl=1 -Dnetworkaddress.cache.ttl=1");
    }

    @Test
    void theImageHasTheUserOfTheManifests() throws IOException {
        long user = set("servers.yaml")
                .getSpec()
                .getTemplate()
                .getSpec()
                .getSecurityContext()
                .getRunAsUser();
        assertThat(Files.readString(Recipes.DEPLOY.resolve("Dockerfile")))
                .contains("\nUSER " + user + ":" + user + "\n");
    }
}
