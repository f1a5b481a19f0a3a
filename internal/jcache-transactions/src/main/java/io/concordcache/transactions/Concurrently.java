package io.concordcache.transactions;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Overlaps the round trips of several caches, since a command concerns only one. */
final class Concurrently {
    private Concurrently() {}

    /** Runs the step for the first element on this thread, and for each other one on a virtual thread. Waits for all, also if one throws. */
    static <T> void forEach(List<T> elements, Consumer<T> step) {
        List<CompletableFuture<?>> others = new ArrayList<>(0);
        for (int i = 1; i < elements.size(); i++) {
            T element = elements.get(i);
            others.add(CompletableFuture.runAsync(() -> step.accept(element), Thread::startVirtualThread));
        }
        try {
            if (!elements.isEmpty()) {
                step.accept(elements.getFirst());
            }
        } finally {
            others.forEach(CompletableFuture::join);
        }
    }
}
