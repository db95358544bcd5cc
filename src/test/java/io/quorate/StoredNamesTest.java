package io.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import io.quorate.consensus.raft.actor.transport.Payload;
import io.quorate.consensus.statemachine.Change;
import io.quorate.consensus.statemachine.ReplicatedState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Pins every type, field and enum name that is stored or sent between nodes. To rename one in Java, keep its stored
 * name with {@code @JsonProperty}. {@code -Dquorate.write=true} appends new names and never removes one.
 */
class StoredNamesTest {

    private static final Path PINNED_NAMES_FILE = Path.of("src/test/resources/golden/names.txt");

    private final Set<String> currentNames = new TreeSet<>();

    @Test
    void theCodecsUseExactlyThePinnedNames() throws Exception {
        ObjectMapper stateMapper = mapperOf("io.quorate.consensus.statemachine.StateCodec");
        ObjectMapper controlMapper = mapperOf("io.quorate.consensus.raft.actor.transport.ControlCodec");
        collectNames(stateMapper, "change", stateMapper.constructType(Change.class));
        collectNames(stateMapper, "state", stateMapper.constructType(ReplicatedState.class));
        collectNames(controlMapper, "message", controlMapper.constructType(Payload.class));
        Set<String> pinnedNames = new TreeSet<>(Files.readAllLines(PINNED_NAMES_FILE));
        if (Boolean.getBoolean("quorate.write") && pinnedNames.addAll(currentNames)) {
            Files.write(PINNED_NAMES_FILE, pinnedNames);
        }

        assertThat(pinnedNames.stream().filter(name -> !currentNames.contains(name)))
                .as("removed names that stored data or other nodes still use; keep them with @JsonProperty")
                .isEmpty();
        assertThat(currentNames.stream().filter(name -> !pinnedNames.contains(name)))
                .as("new names; see docs/internals/log-formats.md, then pin them with -Dquorate.write=true")
                .isEmpty();
    }

    private static ObjectMapper mapperOf(String codec) throws ReflectiveOperationException {
        Field field = Class.forName(codec).getDeclaredField("MAPPER");
        field.setAccessible(true);
        return (ObjectMapper) field.get(null);
    }

    private void collectNames(ObjectMapper mapper, String path, JavaType type) {
        BeanDescription bean = mapper.getSerializationConfig().introspect(type);
        if (type.getContentType() != null) {
            if (type.isMapLikeType() && type.getKeyType().isEnumType()) {
                collectNames(mapper, path, type.getKeyType());
            }
            collectNames(mapper, path, type.getContentType());
        } else if (type.isEnumType()) {
            for (Object constant : type.getRawClass().getEnumConstants()) {
                currentNames.add(path + " = " + mapper.convertValue(constant, String.class));
            }
        } else if (type.isInterface()) {
            mapper
                    .getSubtypeResolver()
                    .collectAndResolveSubtypesByClass(mapper.getSerializationConfig(), bean.getClassInfo())
                    .stream()
                    .filter(NamedType::hasName)
                    .forEach(subtype -> collectNames(
                            mapper, path + "(" + subtype.getName() + ")", mapper.constructType(subtype.getType())));
        } else if (serializerOf(mapper, type) instanceof BeanSerializer beanSerializer
                && beanSerializer.properties().hasNext()) {
            beanSerializer
                    .properties()
                    .forEachRemaining(field -> collectNames(mapper, path + "." + field.getName(), field.getType()));
        } else {
            currentNames.add(path);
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
