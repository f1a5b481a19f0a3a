package io.concordcache.spring.cache;

import org.springframework.beans.factory.BeanFactory;

/** What the interceptors of one application share. */
record Collaborators(
        BeanFactory beans,
        ErrorPolicy errors,
        TransactionTracker transactions,
        ResultTypeRegistry resultTypes,
        WrappedCaches wrapped) {}
