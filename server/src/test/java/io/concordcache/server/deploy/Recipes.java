package io.concordcache.server.deploy;

import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.certmanager.api.model.v1.Issuer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

/** Reads docs/deploy.md and the files beside it. */
final class Recipes {
    static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    static final Path DEPLOY = ROOT.resolve("docs/deploy");
    static final Path KUBERNETES = DEPLOY.resolve("kubernetes");

    private static final Pattern LIST = Pattern.compile("^(?:ENTRYPOINT|CMD) \\[(.*)]$", Pattern.MULTILINE);
    private static final Pattern BLOCK = Pattern.compile("```yaml\n(.*?)```", Pattern.DOTALL);

    private static final List<Class<? extends HasMetadata>> KINDS = List.of(
            Certificate.class,
            ConfigMap.class,
            Deployment.class,
            Issuer.class,
            NetworkPolicy.class,
            PodDisruptionBudget.class,
            Service.class,
            StatefulSet.class);

    /** The model classes collect unknown fields; here they are an error. */
    private static final ObjectMapper SCHEMA = JsonMapper.builder()
            .annotationIntrospector(new JacksonAnnotationIntrospector() {
                private static final long serialVersionUID = 1;

                @Override
                public Boolean hasAnySetter(MapperConfig<?> config, Annotated annotated) {
                    return false;
                }
            })
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private Recipes() {}

    /** The objects of a manifest. */
    static List<HasMetadata> read(Path manifest) throws IOException {
        return objects(Files.readString(manifest));
    }

    /**
     * Parses the objects of a YAML text.
     *
     * @throws IllegalArgumentException if an object has a field that its schema lacks
     */
    static List<HasMetadata> objects(String yaml) {
        List<HasMetadata> found = new ArrayList<>();
        for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(yaml)) {
            Map<?, ?> fields = (Map<?, ?>) document;
            Class<? extends HasMetadata> type = KINDS.stream()
                    .filter(kind -> HasMetadata.getKind(kind).equals(fields.get("kind"))
                            && HasMetadata.getApiVersion(kind).equals(fields.get("apiVersion")))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "no such kind: " + fields.get("apiVersion") + " " + fields.get("kind")));
            found.add(SCHEMA.convertValue(fields, type));
        }
        return found;
    }

    /** The only object of this kind in a manifest. */
    static <T> T only(Class<T> kind, String manifest) throws IOException {
        return only(kind, read(KUBERNETES.resolve(manifest)));
    }

    /** The only object of this kind among these. */
    static <T> T only(Class<T> kind, List<HasMetadata> objects) {
        List<T> found =
                objects.stream().filter(kind::isInstance).map(kind::cast).toList();
        if (found.size() != 1) {
            throw new IllegalArgumentException("the manifest has " + found.size() + " of " + kind);
        }
        return found.get(0);
    }

    /**
     * Returns the objects of an added shard, as docs/deploy/shard derives them from a manifest.
     *
     * @throws IllegalArgumentException if the script fails
     */
    static List<HasMetadata> shard(String name, String manifest) throws IOException {
        Process script = new ProcessBuilder(
                        DEPLOY.resolve("shard").toString(),
                        name,
                        KUBERNETES.resolve(manifest).toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (script.onExit().join().exitValue() != 0) {
            throw new IllegalArgumentException(output);
        }
        return objects(output);
    }

    /** Returns the command with this prefix that the page runs in the first server. */
    static String execCommand(String prefix) throws IOException {
        String exec = "kubectl exec concord-0 -- ";
        return Files.readAllLines(ROOT.resolve("docs/deploy.md")).stream()
                .filter(line -> line.startsWith(exec + prefix))
                .map(line -> line.substring(exec.length()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the page does not show " + prefix));
    }

    /** The certificate of this name. */
    static Certificate certificate(String name) throws IOException {
        return read(KUBERNETES.resolve("certificates.yaml")).stream()
                .filter(object -> object.getMetadata().getName().equals(name))
                .filter(Certificate.class::isInstance)
                .map(Certificate.class::cast)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the YAML block of the page that contains this text. */
    static String block(String text) throws IOException {
        return BLOCK.matcher(Files.readString(ROOT.resolve("docs/deploy.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the page does not show " + text));
    }

    /** The command that the page runs in a pod with {@code kubectl debug}. */
    static String debugCommand() throws IOException {
        return Files.readAllLines(ROOT.resolve("docs/deploy.md")).stream()
                .filter(line -> line.startsWith("kubectl debug") && line.contains("recover"))
                .map(line -> line.substring(line.indexOf(" -- ") + 4))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the page does not show how to recover a Deployment"));
    }

    /** Returns the pod fragment that an application adds when the servers use TLS. */
    static PodSpec tlsOfApplications() throws IOException {
        Object part = new Load(LoadSettings.builder().build()).loadFromString(block("CONCORD_TLS_TRUST"));
        return SCHEMA.convertValue(part, PodSpec.class);
    }

    /** Returns the image's entry point and default arguments. */
    static List<String> command(Container container) throws IOException {
        Matcher lists = LIST.matcher(Files.readString(DEPLOY.resolve("Dockerfile")));
        List<List<String>> found = new ArrayList<>();
        while (lists.find()) {
            found.add(List.of(lists.group(1).replace("\"", "").split(", *")));
        }
        List<String> command =
                new ArrayList<>(container.getCommand().isEmpty() ? found.get(0) : container.getCommand());
        command.addAll(container.getArgs().isEmpty() ? found.get(1) : container.getArgs());
        return command;
    }

    /** Returns the value of a required environment variable of a container. */
    static String variable(Container container, String name) {
        return container.getEnv().stream()
                .filter(variable -> variable.getName().equals(name))
                .map(variable -> Objects.requireNonNull(variable.getValue()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no variable " + name));
    }
}
