package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.Deployment;

class ClientLostCommitTest extends LostCommitTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
