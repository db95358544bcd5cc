package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import io.quorate.raft.actor.transport.Payload;
import io.quorate.statemachine.Change;
import io.quorate.statemachine.ReplicatedState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Pins every type, field and enum name that is stored or sent between nodes. To rename one in Java, keep its stored name
 * with {@code @JsonProperty}. {@code -Dquorate.write=true} appends new names and never removes one.
 */
class StoredNamesTest {

    private static final Path PINNED = Path.of("src/test/resources/golden/names.txt");

    private final Set<String> names = new TreeSet<>();

    @Test
    void theCodecsUseExactlyThePinnedNames() throws Exception {
        ObjectMapper state = mapperOf("io.quorate.statemachine.StateCodec");
        ObjectMapper control = mapperOf("io.quorate.raft.actor.transport.ControlCodec");
        collect(state, "change", state.constructType(Change.class));
        collect(state, "state", state.constructType(ReplicatedState.class));
        collect(control, "message", control.constructType(Payload.class));
        Set<String> pinned = new TreeSet<>(Files.readAllLines(PINNED));
        if (Boolean.getBoolean("quorate.write") && pinned.addAll(names)) {
            Files.write(PINNED, pinned);
        }

        assertThat(pinned.stream().filter(name -> !names.contains(name)))
                .as("removed names that stored data or other nodes still use; keep them with @JsonProperty")
                .isEmpty();
        assertThat(names.stream().filter(name -> !pinned.contains(name)))
                .as("new names; see docs/internals/log-formats.md, then pin them with -Dquorate.write=true")
                .isEmpty();
    }

    private static ObjectMapper mapperOf(String codec) throws ReflectiveOperationException {
        Field field = Class.forName(codec).getDeclaredField("MAPPER");
        field.setAccessible(true);
        return (ObjectMapper) field.get(null);
    }

    private void collect(ObjectMapper mapper, String path, JavaType type) {
        BeanDescription bean = mapper.getSerializationConfig().introspect(type);
        if (type.getContentType() != null) {
            if (type.isMapLikeType() && type.getKeyType().isEnumType()) {
                collect(mapper, path, type.getKeyType());
            }
            collect(mapper, path, type.getContentType());
        } else if (type.isEnumType()) {
            for (Object constant : type.getRawClass().getEnumConstants()) {
                names.add(path + " = " + mapper.convertValue(constant, String.class));
            }
        } else if (type.isInterface()) {
            mapper
                    .getSubtypeResolver()
                    .collectAndResolveSubtypesByClass(mapper.getSerializationConfig(), bean.getClassInfo())
                    .stream()
                    .filter(NamedType::hasName)
                    .forEach(subtype -> collect(
                            mapper, path + "(" + subtype.getName() + ")", mapper.constructType(subtype.getType())));
        } else if (serializerOf(mapper, type) instanceof BeanSerializer fields
                && fields.properties().hasNext()) {
            fields.properties()
                    .forEachRemaining(field -> collect(mapper, path + "." + field.getName(), field.getType()));
        } else {
            names.add(path);
        }
    }

    private static Object serializerOf(ObjectMapper mapper, JavaType type) {
        try {
            return mapper.getSerializerProviderInstance().findValueSerializer(type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
