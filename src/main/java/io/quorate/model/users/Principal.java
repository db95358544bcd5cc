package io.quorate.model.users;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The caller who ordered work that runs later. It identifies the caller and holds no roles, so that the roles can be
 * looked up when the work runs.
 */
public sealed interface Principal {

    /** The stored form for work that Quorate starts itself, which needs no role. */
    String QUORATE = "";

    /** A caller who used an API token. */
    record Token(String id) implements Principal {
        @Override
        public String toText() {
            return encode("token", Stream.of(id));
        }
    }

    /** A local user, or a user of the provider with the groups that the provider reported at the sign-in. */
    record User(NamedUser user) implements Principal {
        @Override
        public String toText() {
            return encode(
                    "user",
                    Stream.concat(Stream.of(user.issuer(), user.subject(), user.name()), user.groups().stream()));
        }
    }

    /** A caller of whom only the name is known. The name is empty for an anonymous caller. */
    record Name(String name) implements Principal {
        @Override
        public String toText() {
            return encode("name", Stream.of(name));
        }
    }

    /** The stored form, which must not change. It contains no secret, white space or semicolon. */
    String toText();

    static Principal of(Identity identity) {
        return identity.token()
                .<Principal>map(token -> new Token(token.id()))
                .or(() -> identity.user().map(User::new))
                .orElseGet(() -> new Name(identity.name()));
    }

    /** Empty if the text is not a value of {@link #toText}. */
    static Optional<Principal> parse(String text) {
        String[] parts = text.split(":", 2);
        if (parts.length < 2) {
            return Optional.empty();
        }
        List<String> fields =
                Stream.of(parts[1].split(",", -1)).map(Principal::unescape).toList();
        return switch (parts[0]) {
            case "token" -> Optional.of(new Token(fields.get(0)));
            case "name" -> Optional.of(new Name(fields.get(0)));
            case "user" ->
                fields.size() < 3
                        ? Optional.empty()
                        : Optional.of(new User(new NamedUser(
                                fields.get(0), fields.get(1), fields.get(2), fields.subList(3, fields.size()))));
            default -> Optional.empty();
        };
    }

    private static String encode(String kind, Stream<String> fields) {
        return fields.map(Principal::escape).collect(Collectors.joining(",", kind + ":", ""));
    }

    /** Writes each special UTF-16 unit as a percent sign and four hexadecimal digits. */
    private static String escape(String field) {
        return field.chars()
                .mapToObj(unit -> (unit < 128 && Character.isLetterOrDigit(unit)) || "._-".indexOf(unit) >= 0
                        ? Character.toString(unit)
                        : "%" + HexFormat.of().toHexDigits((char) unit))
                .collect(Collectors.joining());
    }

    private static String unescape(String field) {
        return Pattern.compile("%(\\p{XDigit}{4})")
                .matcher(field)
                .replaceAll(unit ->
                        Matcher.quoteReplacement(String.valueOf((char) HexFormat.fromHexDigits(unit.group(1)))));
    }
}
