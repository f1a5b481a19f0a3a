package io.concordcache.benchmarks.member;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.LogManager;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The main class of a member or client process. Executes one command per input line until end of input. */
public final class MemberMain {
    private final Subject subject;
    private final Map<ValueType, CacheAdapter> caches = new EnumMap<>(ValueType.class);
    private GcLog gcLog;
    private @Nullable LoadRace race;

    private MemberMain(Subject subject, GcLog gcLog) {
        this.subject = subject;
        this.gcLog = gcLog;
    }

    /** Takes the class of the {@link Subject} and the {@link NodeAssignment}. */
    @SuppressWarnings(
            "CatchAndPrintStackTrace") // the stack trace goes to this process's log; the driver gets the message
    public static void main(String[] args) throws Exception {
        LogManager.getLogManager().reset();
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        System.setOut(System.err); // some systems print banners
        NodeAssignment seat = NodeAssignment.of(Arrays.asList(args).subList(1, args.length));
        MemberMain member = new MemberMain(
                Class.forName(args[0])
                        .asSubclass(Subject.class)
                        .getConstructor()
                        .newInstance(),
                new GcLog(seat.directory().resolve(GcLog.FILE), 0));
        try (BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            member.subject.start(seat);
            out.println("ok up");
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String answer;
                try {
                    answer = "ok " + member.answer(line);
                } catch (Exception e) {
                    e.printStackTrace();
                    answer = failure(e);
                }
                out.println(answer);
            }
        } catch (Exception e) {
            e.printStackTrace();
            out.println(failure(e));
        }
        member.subject.end();
        Runtime.getRuntime().halt(0); // systems leave threads running, and no data needs to be kept
    }

    private static String failure(Exception e) {
        return "failed " + e.toString().replaceAll("\\s+", " ");
    }

    private String answer(String line) throws Exception {
        List<String> words = List.of(line.split(" ", -1));
        return switch (words.get(0)) {
            case "open" -> {
                ValueType type = ValueType.valueOf(words.get(1));
                caches.put(type, subject.open(type));
                yield "";
            }
            case "fill" -> {
                ValueType type = ValueType.valueOf(words.get(1));
                WorkloadRunner.fill(cache(type), type, Integer.parseInt(words.get(2)), Long.parseLong(words.get(3)));
                yield "";
            }
            case "run" -> {
                WorkloadSpec task = WorkloadSpec.of(line.substring("run ".length()));
                yield new WorkloadRunner(cache(task.type()), task).run().toLine();
            }
            case "race" -> race(words.subList(1, words.size()));
            case "role" -> subject.role().name();
            case "heap" -> String.valueOf(usedHeap());
            case "compiled" ->
                String.valueOf(ManagementFactory.getCompilationMXBean().getTotalCompilationTime());
            case "pauses" -> {
                GcLog.Pauses pauses = gcLog.read();
                gcLog = gcLog.from(pauses.end());
                yield pauses.toLine();
            }
            default -> throw new IllegalArgumentException("no such command: " + line);
        };
    }

    private String race(List<String> words) throws Exception {
        if (words.get(0).equals("open")) {
            race = new LoadRace((JCacheSubject) subject, Path.of(System.getProperty(LoadRace.DATABASE)));
            return "";
        }
        LoadRace open = Objects.requireNonNull(race, "not open");
        LoadRace.Form form = LoadRace.Form.valueOf(words.get(1));
        return switch (words.get(0)) {
            case "clear" -> {
                open.clear(form);
                yield "";
            }
            case "run" ->
                open.run(form, Duration.ofMillis(Long.parseLong(words.get(2)))).toLine();
            case "stale" -> open.staleRows(form).stream().map(String::valueOf).collect(Collectors.joining(" "));
            default -> throw new IllegalArgumentException("no such command: race " + words.get(0));
        };
    }

    private CacheAdapter cache(ValueType type) {
        CacheAdapter cache = caches.get(type);
        if (cache == null) {
            throw new IllegalStateException("not open: " + type);
        }
        return cache;
    }

    /** Returns the used heap, repeating GC until it shrinks by no more than 1%. */
    private static long usedHeap() {
        long before = Long.MAX_VALUE;
        long used = collect();
        for (int i = 0; i < 5 && used < before - before / 100; i++) {
            before = used;
            used = collect();
        }
        return used;
    }

    private static long collect() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
