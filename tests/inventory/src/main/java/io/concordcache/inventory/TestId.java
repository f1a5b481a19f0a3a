package io.concordcache.inventory;

/**
 * A test method or an ArchUnit rule, as one class runs it. An inherited method is a test of each subclass.
 *
 * @param type the binary name of the class under which Surefire reports the test
 */
record TestId(String type, String name) {
    @Override
    public String toString() {
        return type + "#" + name;
    }
}
