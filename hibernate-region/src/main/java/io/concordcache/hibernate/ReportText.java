package io.concordcache.hibernate;

import io.concordcache.raft.store.RoleUse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats the cache report. */
final class ReportText {
    private static final int MAX_QUERIES = 20;

    /** The columns of an entity would hide the rest of its query. */
    private static final Pattern LONG_SELECT_LIST =
            Pattern.compile("(?i)^(select (?:distinct )?[^ ,]++,)[^ ]{40,}+( from )");

    private ReportText() {}

    static String of(UsageSnapshot report) {
        if (report.roles().isEmpty()) {
            return "Nothing is cached" + queries(report.queries());
        }
        StringBuilder text = new StringBuilder(report.isTrial() ? trialSummary(report) : "");
        List<RoleUse> neverAsked = new ArrayList<>();
        List<RoleUse> unused = new ArrayList<>();
        for (RoleUse role : report.roles()) {
            if (hasLookups(role)) {
                text.append('\n').append(describe(report, role));
            } else {
                (report.isNeverAsked(role) ? neverAsked : unused).add(role);
            }
        }
        report.oversizedReads()
                .forEach(each -> text.append("\nToo large to cache: ").append(each));
        return text.append(names(
                        "Hibernate never asks for these, because of @TenantId or an auto-enabled filter", neverAsked))
                .append(names("Not looked up so far", unused))
                .append(counts("clears", sum(unused, report::clears))) // they cause misses on other instances
                .append(queries(report.queries()))
                .toString()
                .strip();
    }

    private static String queries(List<QueryUse> queries) {
        StringBuilder text = new StringBuilder();
        for (QueryUse query : queries.subList(0, Math.min(queries.size(), MAX_QUERIES))) {
            text.append("\n[" + LONG_SELECT_LIST.matcher(query.sql()).replaceFirst("$1...$2") + "]: hits "
                            + query.hits() + ", misses " + query.totalMisses())
                    .append(query.cause()
                            .map(cause -> "\n  most common cause: " + cause)
                            .orElse(""))
                    .append(query.remedy()
                            .map(remedy -> "\n  remedy: " + remedy)
                            .orElse(""));
        }
        if (queries.size() > MAX_QUERIES) {
            text.append("\nQueries that are not shown: " + (queries.size() - MAX_QUERIES));
        }
        return text.toString();
    }

    /** Says how much a trial has checked, and what it could not. */
    static String trialSummary(UsageSnapshot report) {
        List<RoleUse> roles = report.roles();
        return "Trial: " + report.total(RoleUse::verifiedHits) + " of " + report.total(RoleUse::hits)
                + " hits were compared with the database, and " + report.total(RoleUse::wrongHits)
                + " differed (see docs/verify.md)"
                + counts("unverified hits", sum(roles, report::unverifiedHits))
                + names(
                        "  looked up, but never verified",
                        roles.stream()
                                .filter(role -> hasLookups(role) && role.verifiedHits() == 0)
                                .toList());
    }

    private static boolean hasLookups(RoleUse role) {
        return role.hits() > 0 || role.totalMisses() > 0;
    }

    private static Map<String, Long> sum(List<RoleUse> roles, Function<RoleUse, Map<String, Long>> counts) {
        Map<String, Long> sums = new TreeMap<>();
        roles.forEach(role -> counts.apply(role).forEach((label, count) -> sums.merge(label, count, Long::sum)));
        return sums;
    }

    private static String describe(UsageSnapshot report, RoleUse role) {
        return role.role() + ": hits " + role.hits() + ", misses " + role.totalMisses() + ", verified "
                + role.verifiedHits() + ", wrong " + role.wrongHits()
                + counts("misses", role.misses())
                + counts("clears", report.clears(role))
                + counts("unverified hits", report.unverifiedHits(role))
                + report.unknownInputs(role).stream()
                        .map(input -> "\n  unknown input: " + input)
                        .collect(Collectors.joining())
                + role.remedy().map(remedy -> "\n  remedy: " + remedy).orElse("");
    }

    private static String names(String title, List<RoleUse> roles) {
        return roles.isEmpty()
                ? ""
                : roles.stream().map(RoleUse::role).collect(Collectors.joining(", ", "\n" + title + ": ", ""));
    }

    private static String counts(String title, Map<String, Long> counts) {
        return counts.isEmpty()
                ? ""
                : counts.entrySet().stream()
                        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                        .map(each -> each.getKey() + " " + each.getValue())
                        .collect(Collectors.joining(", ", "\n  " + title + ": ", ""));
    }
}
