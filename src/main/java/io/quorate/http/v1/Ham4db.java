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
        boolean isTyped = path.size() > 3 && path.get(2).equals(KIND);
        return path.subList(isTyped ? 3 : 2, path.size());
    }

    public static Answer answer(Answer answer) {
        if (!(answer.response().entity() instanceof HttpEntity.Strict strict)) {
            return answer;
        }
        String body = strict.getData().decodeString(StandardCharsets.UTF_8);
        return Envelope.withDetail(body, answer.response().status().intValue())
                .map(changed -> answer.withBody(changed.getBytes(StandardCharsets.UTF_8)))
                .orElse(answer);
    }
}
