package io.concordcache.spring.cache;

import org.springframework.beans.factory.BeanFactory;

/** What the interceptors of one application share. */
record Collaborators(
        BeanFactory beans,
        ErrorPolicy errors,
        TransactionTracker transactions,
        ResultTypeRegistry resultTypes,
        WrappedCaches wrapped) {
    /** Returns those for the interceptors of a child context, whose annotations may name its beans. */
    Collaborators in(BeanFactory child) {
        return new Collaborators(child, errors, transactions, resultTypes, wrapped);
    }
}
