package io.concordcache.inventory;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePathScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/** The implementations of {@code CacheStore} in Java sources. Only parses them, so it also covers modules that are not built. */
final class StoreSources {
    private static final String STORE = "CacheStore";

    private record Type(String name, boolean isInterface, List<String> parents, List<String> methods) {}

    private final Map<String, Type> interfaces = new HashMap<>();
    private final List<Type> types = new ArrayList<>();

    /** Reads all sources below a directory. */
    StoreSources(Path root) throws IOException {
        Map<Path, String> unparsed = new HashMap<>();
        read(root, unparsed);
        Deque<String> names = new ArrayDeque<>(List.of(STORE));
        while (!names.isEmpty()) {
            String name = names.remove();
            Pattern declaration = Pattern.compile("(?:interface|implements|extends|new)\\s[^{};]*?\\b" + name + "\\b");
            List<Path> files = unparsed.keySet().stream()
                    .filter(file -> unparsed.get(file).contains(name)
                            && declaration.matcher(unparsed.get(file)).find())
                    .toList();
            files.forEach(unparsed::remove);
            parse(files);
            for (Type type : types) {
                if (type.isInterface && type.name.equals(name)) {
                    interfaces.put(name, type);
                } else if (type.isInterface && type.parents.contains(name)) {
                    names.add(type.name);
                }
            }
        }
    }

    /**
     * Returns the methods that each implementation leaves to {@code CacheStore}, by class name. A subclass of an implementation is not
     * listed, because it omits no more than its superclass; neither is a dynamic proxy, whose handler receives every method.
     */
    Map<String, Set<String>> omissions() {
        Map<String, Set<String>> omissions = new TreeMap<>();
        for (Type type : types) {
            if (!type.isInterface && type.parents.stream().anyMatch(interfaces::containsKey)) {
                Set<String> omitted = new TreeSet<>(interfaces.get(STORE).methods);
                removeOverridden(type, omitted);
                if (omissions.put(type.name, omitted) != null) {
                    throw new IllegalStateException("two stores are named " + type.name + "; rename one");
                }
            }
        }
        return omissions;
    }

    private void removeOverridden(Type type, Set<String> methods) {
        type.methods.forEach(methods::remove);
        type.parents.stream()
                .filter(parent -> interfaces.containsKey(parent) && !parent.equals(STORE))
                .forEach(parent -> removeOverridden(interfaces.get(parent), methods));
    }

    private static void read(Path directory, Map<Path, String> sources) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.toList()) {
                String name = child.getFileName().toString();
                if (name.endsWith(".java")) {
                    sources.put(child, Files.readString(child));
                } else if (Files.isDirectory(child) && !name.equals("target") && !name.startsWith(".")) {
                    read(child, sources);
                }
            }
        }
    }

    private void parse(List<Path> files) throws IOException {
        if (files.isEmpty()) {
            return;
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (var manager = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, manager, null, List.of("-proc:none"), null, manager.getJavaFileObjectsFromPaths(files));
            task.parse().forEach(unit -> new TypeCollector().scan(unit, ""));
        }
    }

    private final class TypeCollector extends TreePathScanner<Void, String> {
        @Override
        public Void visitClass(ClassTree tree, String outer) {
            String name = tree.getSimpleName().toString();
            List<? extends Tree> parents = tree.getImplementsClause(); // also has what an interface extends
            if (getCurrentPath().getParentPath().getLeaf() instanceof NewClassTree creation) {
                name = outer + "$anonymous";
                parents = List.of(creation.getIdentifier());
            }
            List<String> methods = new ArrayList<>();
            for (Tree member : tree.getMembers()) {
                if (member instanceof MethodTree method
                        && Collections.disjoint(
                                method.getModifiers().getFlags(), Set.of(Modifier.STATIC, Modifier.PRIVATE))) {
                    methods.add(method.getParameters().stream()
                            .map(parameter -> simpleName(parameter.getType()))
                            .collect(Collectors.joining(", ", method.getName() + "(", ")")));
                }
            }
            types.add(new Type(
                    name,
                    tree.getKind() == Tree.Kind.INTERFACE,
                    parents.stream().map(StoreSources::simpleName).toList(),
                    methods));
            return super.visitClass(tree, name);
        }
    }

    private static String simpleName(Tree type) {
        return type.toString().replaceFirst("<.*", "").replaceFirst(".*[. ]", "");
    }
}
