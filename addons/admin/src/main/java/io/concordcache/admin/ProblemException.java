package io.concordcache.admin;

import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/**
 * An error that is sent as a problem details response (RFC 9457). It has no stack trace, because it does not indicate a
 * bug.
 */
final class ProblemException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final String TYPE = "application/problem+json";

    private final int status;
    private final String code;
    private final transient Map<String, String> headers;

    private ProblemException(int status, String code, String detail, Map<String, String> headers) {
        super(detail, null, false, false);
        this.status = status;
        this.code = code;
        this.headers = headers;
    }

    /** @param code the machine-readable kind of problem */
    static ProblemException of(int status, String code, String detail) {
        return new ProblemException(status, code, detail, Map.of());
    }

    static ProblemException badRequest(String detail) {
        return of(400, "bad-request", detail);
    }

    static ProblemException notFound(String detail) {
        return of(404, "not-found", detail);
    }

    static ProblemException unauthenticated(String detail) {
        return new ProblemException(
                401, "unauthenticated", detail, Map.of("WWW-Authenticate", "Bearer realm=\"concord\""));
    }

    static ProblemException methodNotAllowed(String allowed) {
        return new ProblemException(
                405, "wrong-method", "method not allowed; use " + allowed, Map.of("Allow", allowed));
    }

    private static ProblemException unavailable(String detail) {
        return new ProblemException(503, "unavailable", detail, Map.of("Retry-After", "1"));
    }

    static ProblemException of(StoreException failure) {
        String detail = String.valueOf(failure.getMessage());
        if (failure instanceof OutcomeUnknownException) {
            return of(504, "outcome-unknown", detail);
        }
        if (!(failure instanceof RequestRejectedException rejected)) {
            return unavailable(detail);
        }
        String code = rejected.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
        return switch (rejected.reason()) {
            case KEY_TOO_LARGE, VALUE_TOO_LARGE, BATCH_TOO_LARGE -> of(413, code, detail);
            case NO_SUCH_CACHE -> of(404, code, detail);
            case STORE_FULL -> of(507, code, detail);
            case NO_CLUSTER, TOO_MANY_CACHES, PARTITIONED -> of(409, code, detail);
            case UNAUTHENTICATED -> unauthenticated(detail);
            case FORBIDDEN -> of(403, code, detail);
            case NOT_UNDERSTOOD -> of(400, code, detail);
            case STORE_CLOSED -> of(503, code, detail);
            case NOT_OWNER -> unavailable(detail);
        };
    }

    AdminResponse toResponse(String instance) {
        byte[] body = Json.text(Json.object(
                        "type",
                        "urn:concord:problem:" + code,
                        "title",
                        code.replace('-', ' '),
                        "status",
                        status,
                        "detail",
                        getMessage(),
                        "instance",
                        instance))
                .getBytes(StandardCharsets.UTF_8);
        return new AdminResponse(status, TYPE, body, headers);
    }
}
