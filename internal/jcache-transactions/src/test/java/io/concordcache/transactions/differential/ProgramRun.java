package io.concordcache.transactions.differential;

import io.concordcache.transactions.differential.Tally.Event;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Runs one program, and fails after the first step that differs from no cache. */
final class ProgramRun {
    private final Program program;
    private final Deployment deployment;
    private final Tally tally;
    private final Trace trace = new Trace();
    private final Request.Context context;
    private final Map<Integer, Request> requests = new LinkedHashMap<>();

    ProgramRun(Program program, Deployment deployment, Tally tally) {
        this.program = program;
        this.deployment = deployment;
        this.tally = tally;
        this.context = new Request.Context(program.seed(), new Source(), tally, trace, requests.values());
    }

    void run() throws InterruptedException {
        try {
            prepare();
            for (Step step : program.steps()) {
                trace.step(step);
                take(step);
                trace.requireNoFailure();
            }
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "Seed %d: %s%nReplay it with -Dannotated.first=%1$d. The instances began as %s.%n%s"
                            .formatted(program.seed(), e.getMessage(), program.releases(), trace),
                    e);
        } finally {
            for (Request request : requests.values()) {
                request.abandon();
            }
        }
    }

    private void prepare() throws IOException {
        for (int index = 0; index < Deployment.INSTANCES; index++) {
            Release release = program.releases().get(index);
            if (deployment.instance(index) == null
                    || !deployment.instance(index).release().equals(release)) {
                deployment.deploy(index, release);
            }
        }
        deployment.awaitHits();
    }

    private void take(Step step) throws IOException, InterruptedException {
        switch (step) {
            case Step.Start(int request, int instance, Action action) -> {
                requests.put(request, new Request(context, deployment.instance(instance), action));
                requests.get(request).resume();
            }
            case Step.Resume(int request) -> requests.get(request).resume();
            case Step.Audit(int instance) -> audit(deployment.instance(instance));
            case Step.Deploy(int instance, Release release) -> {
                for (Request request : requestsOn(instance)) {
                    request.finish();
                }
                deployment.deploy(instance, release);
            }
            case Step.Kill(int instance) -> {
                deployment.instance(instance).disconnect();
                for (Request request : requestsOn(instance)) {
                    request.abandon();
                }
                deployment.stop(instance);
            }
            case Step.Disconnect(int instance) -> deployment.instance(instance).disconnect();
            case Step.Reconnect _ -> deployment.reconnect();
            case Step.StopServer _ -> deployment.stopServer();
            case Step.StartServer _ -> deployment.startServer();
            case Step.CopyDirectory _ -> deployment.copyDirectory();
            case Step.RestoreDirectory _ -> {
                deployment.restoreDirectory();
                requests.values().forEach(Request::loseLocks);
            }
        }
    }

    private List<Request> requestsOn(int instance) {
        return requests.values().stream()
                .filter(request -> request.runsOn(deployment.instance(instance)))
                .toList();
    }

    private void audit(Instance instance) throws InterruptedException {
        for (int row = 0; row < Key.ROWS; row++) {
            Action first = new Action.Load(new Key(row, 'a'), List.of());
            new Request(context, instance, first).finish();
            int hits = tally.count(Event.HIT);
            new Request(context, instance, new Action.Load(new Key(row, 'b'), List.of())).finish();
            tally.add(Event.REPEATED_LOAD);
            if (tally.count(Event.HIT) > hits) {
                tally.add(Event.REPEATED_HIT);
            }
        }
    }
}
