package io.quorate.model;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** A tag's value of the form {@code name:value;name:value}. Such values are stored, so the form must not change. */
public final class TagFields {

    private TagFields() {}

    /** Leaves out the fields that are empty or false. */
    public static String format(Map<String, Object> fields) {
        return fields.entrySet().stream()
                .filter(field ->
                        !field.getValue().equals("") && !field.getValue().equals(false))
                .map(field -> field.getKey() + ":"
                        + field.getValue().toString().replace("%", "%25").replace(";", "%3B"))
                .collect(Collectors.joining(";"));
    }

    /** Ignores the parts that have no name. */
    public static Map<String, String> parse(String tag) {
        Map<String, String> fields = new HashMap<>();
        for (String field : tag.split(";", -1)) {
            String[] parts = field.split(":", 2);
            if (parts.length == 2) {
                fields.put(parts[0], parts[1].replace("%3B", ";").replace("%25", "%"));
            }
        }
        return fields;
    }
}
