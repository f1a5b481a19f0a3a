package io.concordcache.annotations.cdi;

import org.junit.jupiter.api.Tag;

@Tag("slow")
class WeldLiteTest extends AnnotationsContract {
    @Override
    Container container() {
        return Container.WELD_LITE;
    }
}
