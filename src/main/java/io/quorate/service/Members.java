package io.quorate.service;

import io.quorate.consensus.log.NodeClusterStatus;
import io.quorate.consensus.log.NodeClusterStatus.MemberStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds Raft members by ID, by address, or by the hints that orchestrator's clients send. */
public final class Members {

    private Members() {}

    public static Optional<MemberStatus> byId(NodeClusterStatus status, String id) {
        return status.members().stream()
                .filter(member -> member.id().equals(id))
                .findFirst();
    }

    /** An address without a port gets the default port. */
    public static Optional<MemberStatus> byIdOrAddress(NodeClusterStatus status, String name, int defaultPort) {
        String address = withPort(name, defaultPort);
        return byId(status, name)
                .or(() -> status.members().stream()
                        .filter(member ->
                                member.address().equals(address) || member.id().equals(address))
                        .findFirst());
    }

    /**
     * Finds the voter that the hint names, with or without domain and port. Otherwise finds one whose ID, address, HTTP URI
     * or host name contains the hint, as orchestrator does, and then returns the leader only if no other voter matches.
     */
    public static Optional<MemberStatus> byHint(NodeClusterStatus status, String hint) {
        List<MemberStatus> matchingVoters = status.members().stream()
                .filter(MemberStatus::voter)
                .filter(member -> member.id().contains(hint)
                        || member.address().contains(hint)
                        || member.httpUri().orElse("").contains(hint)
                        || member.labels().getOrDefault("hostname", "").contains(hint))
                .toList();
        return matchingVoters.stream()
                .min(Comparator.comparing((MemberStatus member) -> !isNamedBy(member, hint))
                        .thenComparing(member -> status.leader().equals(Optional.of(member.id()))));
    }

    private static boolean isNamedBy(MemberStatus member, String hint) {
        return Stream.of(member.id(), member.address(), member.labels().getOrDefault("hostname", ""))
                .anyMatch(name -> name.equals(hint) || name.startsWith(hint + ".") || name.startsWith(hint + ":"));
    }

    /** The leader's Raft address, or an empty string if no leader is known. */
    public static String leaderAddress(NodeClusterStatus status) {
        return status.leader()
                .map(id -> byId(status, id).map(MemberStatus::address).orElse(id))
                .orElse("");
    }

    /** Appends the default port to an address that has none. A bare IPv6 address is put in brackets first. */
    public static String withPort(String address, int defaultPort) {
        boolean isBareIpv6 = address.indexOf(':') != address.lastIndexOf(':') && !address.startsWith("[");
        boolean hasPort = !isBareIpv6 && address.lastIndexOf(':') > address.lastIndexOf(']');
        if (hasPort || defaultPort == 0) {
            return address;
        }
        return (isBareIpv6 ? "[" + address + "]" : address) + ":" + defaultPort;
    }
}
