package io.quorate.model;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The replicas that may hold the commits that a primary has acknowledged to its clients. Stored in a tag of that
 * primary.
 *
 * <p>Every acknowledged commit was received by at least {@code count} of the {@code servers}. To keep that true, add a
 * server or lower the count <em>before</em> changing the servers. Remove a server or raise the count only
 * <em>after</em> enough of the remaining servers have received all earlier commits.
 *
 * @param servers may contain too many servers, but never too few
 * @param count 0 while there is no guarantee: semi-sync is being enabled, was lost in a restart, or was disabled because
 *     no replica was left
 * @param requiredCount the highest count that has been in force, or 0. If the policy blocks writes, the primary is
 *     made to wait for this many replicas even while they are missing.
 */
public record Acknowledgers(SortedSet<InstanceKey> servers, int count, int requiredCount) {

    public static final String TAG = "acknowledgers";

    public static final Acknowledgers NONE = new Acknowledgers(new TreeSet<>(), 0, 0);

    private static final Pattern TAG_VALUE_PATTERN =
            Pattern.compile("count:(\\d{1,9});required:(\\d{1,9});servers:(.*)");

    public Acknowledgers {
        servers = Collections.unmodifiableSortedSet(new TreeSet<>(servers));
    }

    /** Creates a record whose guarantee is in force, unless the count is 0. */
    public static Acknowledgers of(Collection<InstanceKey> servers, int count) {
        return new Acknowledgers(new TreeSet<>(servers), count, count);
    }

    /** The record of this primary as of the topology's publication, which can lag behind the replicated state. */
    public static Optional<Acknowledgers> of(Member primary) {
        return inTags(primary.annotations().tags());
    }

    /** @param tags the tags of the primary */
    public static Optional<Acknowledgers> inTags(Map<String, String> tags) {
        return Optional.ofNullable(tags.get(TAG)).flatMap(Acknowledgers::parse);
    }

    /** Empty for a value that {@link #toTag} did not write. */
    public static Optional<Acknowledgers> parse(String text) {
        Matcher matcher = TAG_VALUE_PATTERN.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        List<String> names = matcher.group(3).isEmpty()
                ? List.of()
                : List.of(matcher.group(3).split(",", -1));
        SortedSet<InstanceKey> servers = names.stream()
                .flatMap(name -> InstanceKey.parse(name).stream())
                .collect(Collectors.toCollection(TreeSet::new));
        return servers.size() == names.size()
                ? Optional.of(new Acknowledgers(
                        servers, Integer.parseInt(matcher.group(1)), Integer.parseInt(matcher.group(2))))
                : Optional.empty();
    }

    /** The value of {@link #TAG}. It is stored, so its form must not change. */
    public String toTag() {
        return "count:" + count + ";required:" + requiredCount + ";servers:"
                + servers.stream().map(InstanceKey::toUriAuthority).collect(Collectors.joining(","));
    }

    public boolean isGuaranteed() {
        return count > 0;
    }

    public Acknowledgers plus(Collection<InstanceKey> moreServers) {
        SortedSet<InstanceKey> allServers = new TreeSet<>(servers);
        allServers.addAll(moreServers);
        return new Acknowledgers(allServers, count, requiredCount);
    }

    /** Lowers the count, but not {@link #requiredCount}. */
    public Acknowledgers withCountAtMost(int limit) {
        return new Acknowledgers(servers, Math.min(count, limit), requiredCount);
    }
}
