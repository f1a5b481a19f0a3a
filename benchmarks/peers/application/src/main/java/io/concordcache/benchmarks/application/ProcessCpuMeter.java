package io.concordcache.benchmarks.application;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Measures the CPU time of each process of a deployment, over one or more intervals. */
final class ProcessCpuMeter {
    private final Deployment deployment;
    private final Map<String, Long> nanos = new LinkedHashMap<>();

    ProcessCpuMeter(Deployment deployment) {
        this.deployment = deployment;
    }

    void start() {
        add(-1);
    }

    void stop() {
        add(1);
    }

    /** Returns the nanoseconds by the title of the process. */
    Map<String, Long> nanos() {
        return Collections.unmodifiableMap(nanos);
    }

    private void add(int sign) {
        deployment.cpuNanos().forEach((process, total) -> nanos.merge(process, sign * total, Long::sum));
    }
}
