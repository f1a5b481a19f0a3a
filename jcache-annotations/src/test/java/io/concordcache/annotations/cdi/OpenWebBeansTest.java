package io.concordcache.annotations.cdi;

import org.junit.jupiter.api.Tag;

@Tag("slow")
class OpenWebBeansTest extends AnnotationsContract {
    @Override
    Container container() {
        return Container.OPENWEBBEANS;
    }
}
