package io.concordcache.faults.operator;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The role of each member by name, as {@code /v1/status} shows it. */
record Membership(Map<String, String> roles) {
    private static final Set<String> SERVING = Set.of("leader", "follower", "replica");

    /** Empty while a member is being replaced under its own name, or a running one is not a full member. */
    static Optional<Membership> ifSettled(JsonObject status, List<String> running) {
        if (!status.has("members")) {
            return Optional.empty();
        }
        Map<String, String> roles = new TreeMap<>();
        for (JsonElement element : status.getAsJsonArray("members")) {
            JsonObject member = element.getAsJsonObject();
            if (roles.put(member.get("id").getAsString(), member.get("role").getAsString()) != null) {
                return Optional.empty();
            }
        }
        return running.stream().allMatch(name -> SERVING.contains(roles.getOrDefault(name, "")))
                ? Optional.of(new Membership(roles))
                : Optional.empty();
    }

    Set<String> voters() {
        return roles.keySet().stream()
                .filter(name ->
                        !roles.get(name).equals("replica") && !roles.get(name).equals("joining"))
                .collect(Collectors.toSet());
    }
}
