package io.quorate.http.v1;

import akka.http.javadsl.model.HttpEntity;
import io.quorate.api.Envelope;
import io.quorate.http.Answer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The old API as ham4db's script reads it, under {@code /ham4db/api/}: the same paths and documents, in an envelope whose
 * last field has another name. Its own server put the kind of database before many paths; that is left out again.
 */
public final class Ham4db {

    private static final String NAME = "ham4db";
    private static final String KIND = "mysql";

    private Ham4db() {}

    /** @param path decoded elements after the prefix */
    public static boolean isMeant(List<String> path) {
        return path.size() > 1 && path.get(0).equals(NAME) && path.get(1).equals("api");
    }

    /** What stands behind {@code /api/} in the path that is the same here. */
    public static List<String> after(List<String> path) {
        return untyped(path.subList(2, path.size()));
    }

    /** Drops the database type from the elements after {@code /api/}. */
    public static List<String> untyped(List<String> path) {
        return path.size() > 1 && path.get(0).equals(KIND) ? path.subList(1, path.size()) : path;
    }

    public static Answer answer(Answer answer) {
        return convert(answer, false);
    }

    /** For {@code /api/}, where Quorate's own clients read {@code Details}. */
    public static Answer forBothClients(Answer answer) {
        return convert(answer, true);
    }

    private static Answer convert(Answer answer, boolean keepsDetails) {
        if (!(answer.response().entity() instanceof HttpEntity.Strict strict)) {
            return answer;
        }
        String body = strict.getData().decodeString(StandardCharsets.UTF_8);
        return Envelope.withDetail(body, answer.response().status().intValue(), keepsDetails)
                .map(changed -> answer.withBody(changed.getBytes(StandardCharsets.UTF_8)))
                .orElse(answer);
    }
}
