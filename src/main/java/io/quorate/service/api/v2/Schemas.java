package io.quorate.service.api.v2;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Derives JSON Schemas (2020-12, the dialect of OpenAPI 3.1) from record components. Only {@link Optional} fields may
 * be null, and every field of a response is required. Not thread-safe; use one instance per OpenAPI document.
 */
public final class Schemas {

    private static final String REFERENCE_PREFIX = "#/components/schemas/";
    private static final Map<Class<?>, Map<String, Object>> SCALAR_SCHEMAS = Map.of(
            String.class, Map.of("type", "string"),
            boolean.class, Map.of("type", "boolean"),
            Boolean.class, Map.of("type", "boolean"),
            int.class, Map.of("type", "integer", "format", "int32"),
            Integer.class, Map.of("type", "integer", "format", "int32"),
            long.class, Map.of("type", "integer", "format", "int64"),
            Long.class, Map.of("type", "integer", "format", "int64"),
            double.class, Map.of("type", "number", "format", "double"),
            Instant.class, Map.of("type", "string", "format", "date-time"),
            Object.class, Map.of());

    private final SortedMap<String, Object> components = new TreeMap<>();
    private final Map<String, Class<?>> types = new HashMap<>();

    /** The value of {@code components.schemas}: all schemas that were requested so far. */
    public SortedMap<String, Object> components() {
        return components;
    }

    /** The schema of a request body, in which optional fields may be omitted. */
    public Map<String, Object> ofRequest(Class<?> type) {
        return of(type, Map.of(), true);
    }

    /** The schema of a response body, in which every field is required. */
    public Map<String, Object> ofResponse(Class<?> type) {
        return of(type, Map.of(), false);
    }

    /** The schema of a page of these items. */
    public Map<String, Object> ofPage(Class<?> item) {
        return recordSchema(Page.class, Map.of("T", item), false);
    }

    private Map<String, Object> of(Type type, Map<String, Type> typeArguments, boolean isRequest) {
        if (type instanceof TypeVariable<?> variable) {
            return of(
                    Optional.ofNullable(typeArguments.get(variable.getName())).orElse(Object.class),
                    typeArguments,
                    isRequest);
        }
        if (type instanceof ParameterizedType parameterized) {
            return parameterizedSchema(parameterized, typeArguments, isRequest);
        }
        Class<?> rawClass = (Class<?>) type;
        Map<String, Object> scalarSchema = SCALAR_SCHEMAS.get(rawClass);
        if (scalarSchema != null) {
            return scalarSchema;
        }
        if (rawClass.isEnum()) {
            return Map.of("type", "string", "enum", enumNames(rawClass));
        }
        if (rawClass.isRecord()) {
            return recordSchema(rawClass, typeArguments, isRequest);
        }
        throw new IllegalArgumentException("no schema for " + type);
    }

    private static List<String> enumNames(Class<?> type) {
        return Arrays.stream(type.getEnumConstants())
                .map(constant -> DocumentCodec.enumName((Enum<?>) constant))
                .toList();
    }

    private Map<String, Object> parameterizedSchema(
            ParameterizedType type, Map<String, Type> typeArguments, boolean isRequest) {
        Class<?> raw = (Class<?>) type.getRawType();
        Type[] arguments = type.getActualTypeArguments();
        if (raw == Optional.class) {
            return nullableSchema(of(arguments[0], typeArguments, isRequest));
        }
        if (Collection.class.isAssignableFrom(raw)) {
            return Map.of("type", "array", "items", of(arguments[0], typeArguments, isRequest));
        }
        if (Map.class.isAssignableFrom(raw)) {
            return Map.of("type", "object", "additionalProperties", of(arguments[1], typeArguments, isRequest));
        }
        throw new IllegalArgumentException("no schema for " + type);
    }

    private static Map<String, Object> nullableSchema(Map<String, Object> schema) {
        if (!(schema.get("type") instanceof String type)) {
            return schema.isEmpty() ? schema : Map.of("anyOf", List.of(schema, Map.of("type", "null")));
        }
        Map<String, Object> nullable = new LinkedHashMap<>(schema);
        nullable.put("type", List.of(type, "null"));
        if (schema.get("enum") instanceof List<?> names) {
            List<Object> namesWithNull = new ArrayList<>(names);
            namesWithNull.add(null);
            nullable.put("enum", namesWithNull);
        }
        return nullable;
    }

    private Map<String, Object> recordSchema(Class<?> type, Map<String, Type> typeArguments, boolean isRequest) {
        String name = name(type, typeArguments);
        Class<?> registeredType = types.putIfAbsent(name, type);
        if (registeredType != null && registeredType != type) {
            throw new IllegalStateException(
                    "two records have the schema name " + name + ": " + registeredType + " and " + type);
        }
        if (!components.containsKey(name)) {
            components.put(name, Map.of());
            components.put(name, objectSchema(type, typeArguments, isRequest));
        }
        return Map.of("$ref", REFERENCE_PREFIX + name);
    }

    /**
     * Returns the schema name of a type. For example, {@code InstanceDocument} is named {@code Instance}, and a page of
     * instances is named {@code InstancePage}.
     */
    static String name(Class<?> type, Map<String, Type> typeArguments) {
        String baseName = type.getSimpleName().replaceFirst("Document$", "");
        return typeArguments.get("T") instanceof Class<?> item ? name(item, Map.of()) + baseName : baseName;
    }

    private Map<String, Object> objectSchema(Class<?> type, Map<String, Type> typeArguments, boolean isRequest) {
        Map<String, Object> properties = new LinkedHashMap<>();
        List<String> required = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            properties.put(fieldName(component), propertySchema(component, typeArguments, isRequest));
            if (!isRequest || component.getType() != Optional.class) {
                required.add(fieldName(component));
            }
        }
        Map<String, Object> objectSchema = new LinkedHashMap<>();
        objectSchema.put("type", "object");
        Optional.ofNullable(type.getAnnotation(ApiDoc.class))
                .ifPresent(doc -> objectSchema.put("description", doc.value()));
        objectSchema.put("properties", properties);
        if (!required.isEmpty()) {
            objectSchema.put("required", required);
        }
        if (isRequest) {
            objectSchema.put("additionalProperties", false);
        }
        return objectSchema;
    }

    private static String fieldName(RecordComponent component) {
        JsonProperty property = component.getAccessor().getAnnotation(JsonProperty.class);
        return property == null ? component.getName() : property.value();
    }

    private Map<String, Object> propertySchema(
            RecordComponent component, Map<String, Type> typeArguments, boolean isRequest) {
        Map<String, Object> schema = of(component.getGenericType(), typeArguments, isRequest);
        ApiDoc doc = component.getAnnotation(ApiDoc.class);
        if (doc == null) {
            return schema;
        }
        Map<String, Object> describedSchema = new LinkedHashMap<>(schema);
        describedSchema.put("description", doc.value());
        return describedSchema;
    }
}
