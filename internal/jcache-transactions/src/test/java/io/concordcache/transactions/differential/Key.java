package io.concordcache.transactions.differential;

import java.io.Serializable;

/** The key of a row. Rows with an odd number have a key class, whose instances differ in a label that {@code equals} ignores. */
record Key(int row, char label) {
    static final int ROWS = 8;

    /** Returns the argument of the annotated methods, which no other program uses. */
    Object argument(long seed) {
        String id = seed + "/" + row;
        return row % 2 == 0 ? id : new Labelled(id, String.valueOf(label));
    }

    @Override
    public String toString() {
        return "k" + row + (row % 2 == 0 ? "" : label);
    }

    public static final class Labelled implements Serializable {
        private static final long serialVersionUID = 1;

        private final String id;
        private final String label;

        Labelled(String id, String label) {
            this.id = id;
            this.label = label;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Labelled that && id.equals(that.id);
        }

        @Override
        public int hashCode() {
            return id.hashCode();
        }

        @Override
        public String toString() {
            return id + label;
        }
    }
}
