package io.quorate.http.v2;

import io.quorate.model.InstanceKey;
import io.quorate.service.Rejected;
import io.quorate.service.api.v2.Page;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * Splits lists into pages. A cursor holds the key of the last item returned instead of an offset, so insertions and
 * deletions between requests do not repeat or skip items.
 */
public final class Paging {

    static final int DEFAULT_LIMIT = 100;
    static final int MAX_LIMIT = 1_000;

    static final QueryParameter LIMIT = QueryParameter.number(
            "limit", "The maximum number of items; " + DEFAULT_LIMIT + " by default.", 1, MAX_LIMIT);
    static final QueryParameter CURSOR =
            QueryParameter.text("cursor", "The cursor from the 'next' link of the previous page.");

    /** Always prints nine fractional digits, so that the order of the texts is the order of the times. */
    private static final DateTimeFormatter SORTABLE_TIME =
            new DateTimeFormatterBuilder().appendInstant(9).toFormatter(Locale.ROOT);

    private Paging() {}

    /**
     * Returns the page that the request asks for.
     *
     * @param sortedItems the items, sorted by {@code key} in {@code order}
     * @param key must be unique within the list
     */
    public static <T, K> Reply page(
            Call call,
            List<T> sortedItems,
            Function<T, K> key,
            Comparator<? super K> order,
            Function<String, Optional<K>> parseKey,
            Function<T, ?> toDocument) {
        int limit = limit(call);
        List<T> remaining = call.query(CURSOR.name())
                .map(text -> itemsAfter(sortedItems, key, order, decodeCursor(text, parseKey)))
                .orElse(sortedItems);
        List<T> pageItems = remaining.subList(0, Math.min(limit, remaining.size()));
        Optional<String> nextLink = pageItems.size() == remaining.size()
                ? Optional.empty()
                : Optional.of(call.linkWithParameter(
                        CURSOR.name(),
                        encodeCursor(
                                key.apply(pageItems.get(pageItems.size() - 1)).toString())));
        return pageOf(pageItems.stream().map(toDocument).toList(), sortedItems.size(), nextLink);
    }

    private static <T> Reply pageOf(List<T> items, long total, Optional<String> nextLink) {
        Reply reply = Reply.of(new Page<>(items, total, nextLink));
        return nextLink.map(link -> reply.withHeader("Link", "<" + link + ">; rel=\"next\""))
                .orElse(reply);
    }

    /**
     * Builds the reply for a page whose items the caller has already selected.
     *
     * @param nextCursor the position at which the next page starts, as {@link #cursor} will parse it; empty on the last
     *     page
     */
    public static <T> Reply pageOf(Call call, List<T> items, long total, Optional<String> nextCursor) {
        return pageOf(
                items,
                total,
                nextCursor.map(position -> call.linkWithParameter(CURSOR.name(), encodeCursor(position))));
    }

    /** The position at which the previous page ended; empty for the first page. */
    public static <K> Optional<K> cursor(Call call, Function<String, Optional<K>> parseKey) {
        return call.query(CURSOR.name()).map(text -> decodeCursor(text, parseKey));
    }

    public static <T> Reply byName(Call call, List<T> items, Function<T, String> name, Function<T, ?> toDocument) {
        List<T> sortedItems = items.stream().sorted(Comparator.comparing(name)).toList();
        return page(call, sortedItems, name, Comparator.naturalOrder(), Optional::of, toDocument);
    }

    /** Returns a page of the items, oldest first. Items with the same time are sorted by server. */
    public static <T> Reply byTime(
            Call call,
            List<T> items,
            Function<T, Instant> time,
            Function<T, InstanceKey> server,
            Function<T, ?> toDocument) {
        return byName(
                call, items, item -> SORTABLE_TIME.format(time.apply(item)) + " " + server.apply(item), toDocument);
    }

    /** Returns a page of the items, sorted by ascending number (oldest first). */
    public static <T> Reply byNumber(Call call, List<T> items, Function<T, Long> number, Function<T, ?> toDocument) {
        return pageByNumber(call, items, number, Comparator.naturalOrder(), toDocument);
    }

    /** Returns a page of the items, sorted by descending number. */
    public static <T> Reply newestFirst(Call call, List<T> items, Function<T, Long> number, Function<T, ?> toDocument) {
        return pageByNumber(call, items, number, Comparator.reverseOrder(), toDocument);
    }

    private static <T> Reply pageByNumber(
            Call call, List<T> items, Function<T, Long> number, Comparator<Long> order, Function<T, ?> toDocument) {
        List<T> sortedItems =
                items.stream().sorted(Comparator.comparing(number, order)).toList();
        return page(call, sortedItems, number, order, Paging::parseNumber, toDocument);
    }

    private static Optional<Long> parseNumber(String text) {
        return text.matches("\\d{1,18}") ? Optional.of(Long.parseLong(text)) : Optional.empty();
    }

    public static int limit(Call call) {
        return call.numberParameter(LIMIT.name()).map(Math::toIntExact).orElse(DEFAULT_LIMIT);
    }

    private static <T, K> List<T> itemsAfter(
            List<T> sortedItems, Function<T, K> key, Comparator<? super K> order, K lastKey) {
        return sortedItems.stream()
                .filter(item -> order.compare(key.apply(item), lastKey) > 0)
                .toList();
    }

    private static String encodeCursor(String key) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(key.getBytes(StandardCharsets.UTF_8));
    }

    private static <K> K decodeCursor(String cursor, Function<String, Optional<K>> parseKey) {
        try {
            String text = new String(Base64.getUrlDecoder().decode(cursor), StandardCharsets.UTF_8);
            return parseKey.apply(text)
                    .orElseThrow(
                            () -> Rejected.invalidParameter(CURSOR.name(), cursor, "a cursor from a previous page"));
        } catch (IllegalArgumentException e) {
            throw Rejected.invalidParameter(CURSOR.name(), cursor, "a cursor from a previous page");
        }
    }
}
