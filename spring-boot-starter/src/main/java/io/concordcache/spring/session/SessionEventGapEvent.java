package io.concordcache.spring.session;

import org.springframework.context.ApplicationEvent;

/** Published in place of session events that this instance may have missed, on the thread of those events. Its source is the repository. */
public final class SessionEventGapEvent extends ApplicationEvent {
    private static final long serialVersionUID = 1;

    SessionEventGapEvent(ConcordSessionRepository source) {
        super(source);
    }
}
