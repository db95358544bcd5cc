package io.quorate.control.act.operations.plan.provision;

import io.quorate.control.act.operations.plan.PlanContext;
import io.quorate.control.act.operations.plan.Replica;
import io.quorate.model.Acknowledgers;
import io.quorate.model.ChannelSetup;
import io.quorate.model.Instance;
import io.quorate.model.ReplicationChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells what a copy changes about the way an operator has set up its recipient. */
record RoleChanges(Instance recipient, Instance donor, PlanContext planContext) {

    /** @param sibling the replica whose replication account the recipient gets */
    List<String> describe(Optional<Replica> sibling) {
        List<String> changes = new ArrayList<>();
        changes.add("its accounts, installed plugins and unreplicated tables become those of " + donor.key()
                + ", and its restart drops every value that was set only with SET GLOBAL" + runtimeExamples());
        recipient
                .promotionRule()
                .filter(rule -> !donor.promotionRule().equals(Optional.of(rule)))
                .ifPresent(
                        rule -> changes.add("if DetectPromotionRuleQuery reads a table, it gets the promotion rule of "
                                + donor.key() + "; register-candidate keeps its own"));
        recipient
                .channel()
                .map(ReplicationChannel::user)
                .filter(user -> !user.isEmpty()
                        && sibling.filter(other -> other.channel().user().equals(user))
                                .isEmpty())
                .ifPresent(user ->
                        changes.add("the copy deletes the stored password of " + user + ", so it replicates with "
                                + sibling.map(other -> "the account of " + other.key())
                                        .orElse("the cluster's replication account")));
        planContext.ownChannel().ifPresent(channel -> changes.addAll(describe(channel)));
        return changes;
    }

    private String runtimeExamples() {
        List<String> settings = new ArrayList<>();
        if (recipient.settings().isOn("offline_mode")) {
            settings.add("offline_mode");
        }
        if (recipient.semiSync().replicaEnabled()
                && planContext
                        .topology()
                        .sourceOf(recipient.key())
                        .flatMap(Acknowledgers::of)
                        .isEmpty()) {
            settings.add("replica-side semi-sync");
        }
        return settings.isEmpty() ? "" : "; check " + String.join(" and ", settings) + " afterwards";
    }

    private List<String> describe(ChannelSetup channel) {
        List<String> changes = new ArrayList<>();
        String delay = channel.options().getOrDefault("DELAY", "0");
        if (!delay.equals("0")) {
            changes.add("it keeps its delay of " + delay
                    + " s, but the copy is current, so the older state of the data is lost");
        }
        if (!channel.filters().isEmpty()) {
            changes.add("it keeps its replication filters, but they do not apply to the copy: it gets the donor's"
                    + " databases under their own names, including excluded tables, which then go stale");
        }
        Optional.ofNullable(channel.options().get("PRIVILEGE_CHECKS_USER"))
                .ifPresent(account -> changes.add("it keeps its PRIVILEGE_CHECKS_USER, and cannot be attached unless "
                        + account + " exists on " + donor.key()));
        channel.omissions().forEach(omission -> changes.add("its channel loses " + omission));
        return changes;
    }
}
