package io.concordcache.hibernate.cost;

import io.concordcache.hibernate.Deployment;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ClientLargeReadsTest extends LargeReadsTest {
    @Override
    Deployment.Layout layout() {
        return Deployment.Layout.CLIENTS;
    }

    @Test
    void aReadDoesNotWaitForAListingBeyondTheReadTimeout() {
        assertAReadOutrunsItsListing();
    }
}
