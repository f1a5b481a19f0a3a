package io.concordcache.raft.member.rpc;

import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.store.admin.MemberDiagnostics;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Records the introductions of clients, and answers a {@link StatusRequest.Diagnostics}. */
public final class DiagnosticsHandler implements MemberService.RequestHandler {
    private final MemberDiagnostics.Source members;
    private final RequestAuthorizer authorizer;

    public DiagnosticsHandler(MemberDiagnostics.Source members, RequestAuthorizer authorizer) {
        this.members = members;
        this.authorizer = authorizer;
    }

    @Override
    public @Nullable Response handle(Request request, Caller caller) {
        if (request instanceof StatusRequest.Introduction introduction) {
            caller.client().introduce(introduction);
            return new Response.Done();
        }
        if (!(request instanceof StatusRequest.Diagnostics asked)) {
            return null;
        }
        Map<String, MemberDiagnostics> found = new HashMap<>(members.diagnostics(asked.ids()));
        if (!authorizer.isAdmin(caller)) {
            found.replaceAll((id, member) -> member.withoutAddresses());
        }
        return new Response.Diagnostics(found);
    }
}
