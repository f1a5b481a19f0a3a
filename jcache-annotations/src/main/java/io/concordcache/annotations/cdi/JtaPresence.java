package io.concordcache.annotations.cdi;

/** Detects whether the application has Jakarta Transactions. */
final class JtaPresence {

    private JtaPresence() {}

    static boolean hasJta() {
        try {
            Class.forName("jakarta.transaction.Transactional", false, JtaPresence.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
