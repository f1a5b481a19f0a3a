package io.concordcache.admin.write;

/** A write was not applied because an application holds the lock of one of its keys. It can be retried. */
public final class KeyLockedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    KeyLockedException() {
        super("not applied: an application holds the lock of a key; retry later");
    }

    /** Wraps a refusal with a more detailed message. */
    public KeyLockedException(String message, KeyLockedException cause) {
        super(message, cause);
    }
}
