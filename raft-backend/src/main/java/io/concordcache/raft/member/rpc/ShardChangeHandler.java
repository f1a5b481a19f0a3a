package io.concordcache.raft.member.rpc;

import io.concordcache.raft.member.admin.AuditFormatter;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.admin.ShardChange;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes a {@link AdminRequest.ChangeShards} to the server's shard administration, and audits it. */
public final class ShardChangeHandler implements MemberService.RequestHandler {
    private final Supplier<ShardChange.@Nullable Handler> admin;
    private final RequestAuthorizer authorizer;

    /** @param admin supplies null on an embedded member */
    public ShardChangeHandler(Supplier<ShardChange.@Nullable Handler> admin, RequestAuthorizer authorizer) {
        this.admin = admin;
        this.authorizer = authorizer;
    }

    @Override
    public @Nullable Response handle(Request request, Caller caller) {
        if (!(request instanceof AdminRequest.ChangeShards asked)) {
            return null;
        }
        ShardChange.Handler handler = admin.get();
        if (handler == null) {
            throw new RequestRejectedException(
                    RequestRejectedException.Reason.NOT_UNDERSTOOD, "an embedded member does not administer shards");
        }
        List<String> effects = new ArrayList<>();
        AuditFormatter.runAudited(
                authorizer.name(caller),
                caller.address(),
                Objects.requireNonNull(AuditFormatter.describe(request)),
                () -> effects.addAll(handler.changeShards(asked.change())));
        return new Response.ShardEffects(effects);
    }
}
