package io.concordcache.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The actions on members. */
class MembersIT extends ConsoleFixture {
    @Test
    void transfersLeadership() {
        signIn("boss-token");
        within(page.locator("#member-rows .role-leader")).hasCount(1);
        Locator heir = page.locator("#member-rows tr:has(.role-follower)").first();
        String id = heir.locator("td").first().textContent();
        button(heir, "Make leader").click();
        within(page.locator("#confirm-what")).hasText("Transfer leadership to " + id + "?");
        button(page.locator("#confirm"), "Continue").click();
        within(page.locator("#health")).hasText(Pattern.compile("healthy, leader " + id + " .*"));
        within(page.locator("#member-rows tr:has(.role-leader) td").first()).hasText(id);
    }

    @Test
    void addsAndRemovesMembers() throws Exception {
        Member newcomer = LocalCluster.freeMembers("d").get(0);
        signIn("boss-token");
        within(page.locator("#member-rows tr")).hasCount(3);
        try (MemberStore joining = MemberStore.start(cluster.settings(newcomer, true))) {
            assertThat(joining.metrics().member()).isNotNull();
            page.locator("#add-member input").fill(newcomer.toString());
            page.keyboard().press("Enter");
            within(row("member-rows", newcomer.address())).isVisible();
            within(page.locator("#add-member input")).hasValue("");
            button(row("member-rows", newcomer.address()), "Remove").click();
            within(page.locator("#confirm-what")).containsText("Remove the member d?");
            button(page.locator("#confirm"), "Continue").click();
            within(page.locator("#member-rows tr")).hasCount(3);
        }
        page.locator("#add-member input").fill("nonsense");
        page.keyboard().press("Enter");
        within(page.locator("#message")).containsText("nonsense");
    }

    @Test
    void doesNotRemoveAnotherMemberOfTheSameName() throws Exception {
        Member first = LocalCluster.freeMembers("e").get(0);
        signIn("boss-token");
        try (MemberStore unused = join(first)) {
            button(row("member-rows", first.address()), "Remove").click();
            cluster.store("a").admin().removeMember("e");
        }
        Member second = LocalCluster.freeMembers("e").get(0);
        try (MemberStore unused = join(second)) {
            confirm();
            awaitPoll();
            awaitPoll();
            assertThat(cluster.store("a").admin().status().members()).hasSize(4);
            within(page.locator("#message")).containsText("is no longer at " + first.address());
            cluster.store("a").admin().removeMember("e");
        }
    }

    private static MemberStore join(Member member) {
        List<Member> all = Stream.concat(members.stream(), Stream.of(member)).toList();
        MemberStore joining = MemberStore.start(MemberSettings.member(
                Durability.DISK, directory.resolve("port" + member.port()), new ClusterSettings(member, all, true)));
        cluster.store("a").admin().addMember(member);
        return joining;
    }
}
