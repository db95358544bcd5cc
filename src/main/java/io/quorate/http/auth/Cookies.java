package io.quorate.http.auth;

import akka.http.javadsl.model.HttpRequest;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads a request's cookies. */
final class Cookies {

    private Cookies() {}

    /** A browser sends a name several times if it has that cookie for several paths. */
    static Stream<String> values(HttpRequest request, String name) {
        return StreamSupport.stream(request.getHeaders().spliterator(), false)
                .filter(header -> header.is("cookie"))
                .flatMap(header -> Stream.of(header.value().split(";", -1)))
                .map(String::strip)
                .filter(pair -> pair.startsWith(name + "="))
                .map(pair -> pair.substring(name.length() + 1).replace("\"", ""));
    }
}
