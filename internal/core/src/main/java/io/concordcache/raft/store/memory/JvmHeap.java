package io.concordcache.raft.store.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.concordcache.raft.core.HeapLayout;
import java.lang.management.ManagementFactory;

/**
 * Describes the heap of this JVM. Thread-safe.
 */
public final class JvmHeap {
    private static final long COMPRESSED_REFERENCES_LIMIT = 32L << 30;

    private JvmHeap() {}

    /** Returns the maximum heap size in bytes, as set by {@code -Xmx} or the container. */
    public static long maxBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** Returns the object layout. The first call loads the management classes. */
    public static HeapLayout layout() {
        return Holder.LAYOUT;
    }

    private static final class Holder {
        static final HeapLayout LAYOUT = detect();

        private static HeapLayout detect() {
            try {
                HotSpotDiagnosticMXBean vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
                return new HeapLayout(
                        isOn(vm, "UseCompressedOops") ? 4 : 8,
                        isOn(vm, "UseG1GC")
                                ? Long.parseLong(
                                        vm.getVMOption("G1HeapRegionSize").getValue())
                                : 0);
            } catch (RuntimeException | LinkageError e) { // not HotSpot, or no module jdk.management
                return new HeapLayout(maxBytes() < COMPRESSED_REFERENCES_LIMIT ? 4 : 8, 0);
            }
        }

        private static boolean isOn(HotSpotDiagnosticMXBean vm, String option) {
            return Boolean.parseBoolean(vm.getVMOption(option).getValue());
        }
    }
}
