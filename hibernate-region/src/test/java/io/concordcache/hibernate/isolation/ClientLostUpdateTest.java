package io.concordcache.hibernate.isolation;

import io.concordcache.hibernate.Deployment;

class ClientLostUpdateTest extends LostUpdateTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }
}
