package io.quorate.model.users;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All roles of one caller. Any role lets the caller read all clusters; cluster limits restrict changes. */
public record Permissions(List<Grant> grants) {

    public static final Permissions NONE = new Permissions(List.of());
    public static final Permissions VIEWER = new Permissions(List.of(Grant.onAllClusters(Role.VIEWER)));
    public static final Permissions ADMIN = new Permissions(List.of(Grant.onAllClusters(Role.ADMIN)));

    public Permissions {
        grants = grants.stream().distinct().toList();
    }

    public boolean isEmpty() {
        return grants.isEmpty();
    }

    public boolean hasOnAnyCluster(Role role) {
        return withRole(role).findAny().isPresent();
    }

    public boolean hasOnCluster(Role role, String alias) {
        return withRole(role).anyMatch(grant -> grant.appliesTo(alias));
    }

    public boolean hasOnAllClusters(Role role) {
        return role == Role.VIEWER
                ? !isEmpty()
                : withRole(role).anyMatch(grant -> grant.clusters().isEmpty());
    }

    public boolean includes(Grant grant) {
        return grant.clusters()
                .map(aliases -> aliases.stream().allMatch(alias -> hasOnCluster(grant.role(), alias)))
                .orElseGet(() -> hasOnAllClusters(grant.role()));
    }

    /** The part of these permissions that the limit also gives. */
    public Permissions limitedTo(Grant limit) {
        List<Grant> remaining = grants.stream()
                .flatMap(grant -> grant.intersect(limit).stream())
                .toList();
        return remaining.isEmpty() && !isEmpty() ? VIEWER : new Permissions(remaining);
    }

    public String describe() {
        return isEmpty() ? "none" : grants.stream().map(Grant::describe).collect(Collectors.joining("; "));
    }

    private Stream<Grant> withRole(Role role) {
        return grants.stream().filter(grant -> grant.role().includes(role));
    }
}
