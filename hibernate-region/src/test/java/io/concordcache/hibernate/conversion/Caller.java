package io.concordcache.hibernate.conversion;

import java.util.function.Supplier;

/** Who runs the application's code, which shows each caller another view of a column. */
enum Caller {
    /** Sees the text as it is. */
    OWNER,
    /** Sees only its last character. */
    CLERK,
    /** Sees nothing. */
    GUEST;

    private static final ThreadLocal<Caller> CURRENT = ThreadLocal.withInitial(() -> OWNER);

    static String view(String text) {
        return switch (CURRENT.get()) {
            case OWNER -> text;
            case CLERK -> text == null ? "none" : "*" + text.substring(text.length() - 1);
            case GUEST -> null;
        };
    }

    <T> T call(Supplier<T> work) {
        Caller outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return work.get();
        } finally {
            CURRENT.set(outer);
        }
    }

    void run(Runnable work) {
        call(() -> {
            work.run();
            return null;
        });
    }
}
