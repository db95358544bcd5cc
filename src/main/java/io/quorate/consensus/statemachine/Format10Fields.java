package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.FilterProvider;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.impl.SimpleBeanPropertyFilter;
import com.fasterxml.jackson.databind.ser.impl.SimpleFilterProvider;
import io.quorate.consensus.statemachine.tags.MarkText;
import io.quorate.model.Downtime;
import io.quorate.model.FailureSummary;
import io.quorate.model.Maintenance;
import io.quorate.model.RecordEntry.PendingRestart;
import io.quorate.model.RecoveryRecord;
import io.quorate.model.jobs.Job;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The typed fields that replace marks in text from log format 10 on. In an earlier format they are not written, because an older
 * node rejects an unknown field. A record that is read without them gets them from its text, so every record in memory has them,
 * whether it comes from a log entry, a snapshot or a backup.
 */
final class Format10Fields extends SimpleModule {

    static final FilterProvider WRITTEN =
            new SimpleFilterProvider().setDefaultFilter(SimpleBeanPropertyFilter.serializeAll());
    static final FilterProvider OMITTED = new SimpleFilterProvider().setDefaultFilter(new OlderWriter());

    /** How each field follows from the other fields of its record. */
    private static final Map<Class<?>, Map<String, Function<Stored, Object>>> FIELDS = Map.of(
            Maintenance.class,
            Map.of("isLock", old -> MarkText.isLock(old.get("reason"), old.get("ends"))),
            Downtime.class,
            Map.of(
                    "isLostInRecovery", old -> MarkText.isLostInRecovery(old.get("reason")),
                    "job", old -> MarkText.jobOfDowntime(old.get("owner"), old.get("reason"))),
            PendingRestart.class,
            Map.of("work", old -> MarkText.jobOfLabel(old.get("job"))),
            FailureSummary.class,
            Map.of(
                    "trigger", old -> MarkText.trigger(old.get("commandHint")),
                    "options", old -> MarkText.options(old.get("evidence"))),
            RecoveryRecord.Result.class,
            Map.of("blockedCommitsIndex", old -> MarkText.blockedCommitsIndex(old.get("successor"), old.get("errors"))),
            Job.class,
            Map.of(
                    "sender", old -> MarkText.sender(old.get("requestId")),
                    "scheduledFor", old -> MarkText.scheduledFor(old.get("requestId"))));

    @Override
    public void setupModule(SetupContext context) {
        FIELDS.keySet().forEach(type -> context.setMixInAnnotations(type, Filtered.class));
        context.addValueInstantiators((_, bean, standard) -> Optional.ofNullable(FIELDS.get(bean.getBeanClass()))
                .<ValueInstantiator>map(fields -> new Reader(standard, fields))
                .orElse(standard));
    }

    @JsonFilter("format 10")
    private interface Filtered {}

    private record Stored(Map<String, Object> fields) {
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"
        }) // Jackson has read each field as its declared type.
        <T> T get(String name) {
            return (T) Objects.requireNonNull(fields.get(name), name);
        }
    }

    private static final class OlderWriter extends SimpleBeanPropertyFilter {
        @Override
        public void serializeAsField(
                Object record, JsonGenerator out, SerializerProvider provider, PropertyWriter field) throws Exception {
            if (record instanceof Job job && field.getName().equals("requestId")) {
                out.writeStringField(field.getName(), MarkText.packedRequestId(job));
            } else if (!FIELDS.getOrDefault(record.getClass(), Map.of()).containsKey(field.getName())) {
                field.serializeAsField(record, out, provider);
            }
        }
    }

    private static final class Reader extends ValueInstantiator.Delegating {
        private final Map<String, Function<Stored, Object>> typedFields;

        Reader(ValueInstantiator standard, Map<String, Function<Stored, Object>> typedFields) {
            super(standard);
            this.typedFields = typedFields;
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context, SettableBeanProperty[] fields, PropertyValueBuffer buffer)
                throws IOException {
            if (Stream.of(fields)
                    .anyMatch(field -> typedFields.containsKey(field.getName()) && buffer.hasParameter(field))) {
                return super.createFromObjectWith(context, fields, buffer);
            }
            Map<String, Object> values = new HashMap<>();
            for (SettableBeanProperty field : fields) {
                values.put(field.getName(), buffer.getParameter(field));
            }
            Stored old = new Stored(values);
            typedFields.forEach((name, fromText) -> values.put(name, fromText.apply(old)));
            if (getValueClass() == Job.class) {
                values.put("requestId", MarkText.requestId(old.get("requestId")));
            }
            return createFromObjectWith(
                    context,
                    Stream.of(fields).map(field -> values.get(field.getName())).toArray());
        }
    }
}
