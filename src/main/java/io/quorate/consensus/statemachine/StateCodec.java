package io.quorate.consensus.statemachine;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.quorate.consensus.statemachine.tags.MarkText;
import io.quorate.consensus.statemachine.tags.ReservedTags;
import io.quorate.model.InstanceKey;
import io.quorate.model.RecordEntry;
import io.quorate.model.findings.FindingKey;
import io.quorate.model.gtid.GtidSet;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Encodes changes and the whole state as CBOR. A change is stored under its name in {@link #NAMES}, so its class can be
 * renamed. An unknown field is an error, because skipping it would make nodes diverge ({@link Formats}). Key-value
 * changes, which may number thousands per second, use a more compact encoding ({@link KeyValueChangeCodec}).
 *
 * <p>Thread-safe.
 */
public final class StateCodec {

    /** The stored name of each kind of change. A name must never be changed, or reused with another meaning. */
    public static final Map<String, Class<? extends Change>> NAMES = names();

    /** The length, in UTF-8 bytes, of the longest map key that a node limited to log format 1 can read. */
    public static final int MAX_NAME_BYTES = 50_000;

    private static final ObjectMapper MAPPER = mapper();

    /** Cached, because each new writer or reader would look up its serializer again. */
    private static final ObjectWriter CHANGE_WRITER = MAPPER.writerFor(Change.class);

    private static final ObjectWriter OLDER_CHANGE_WRITER = CHANGE_WRITER.with(Format10Fields.OMITTED);

    private static final ObjectReader CHANGE_READER = MAPPER.readerFor(Change.class);

    private StateCodec() {}

    private static Map<String, Class<? extends Change>> names() {
        Map<String, Class<? extends Change>> names = new TreeMap<>();
        names.put("discover", FleetChange.Discover.class);
        names.put("forget", FleetChange.Forget.class);
        names.put("record-servers", FleetChange.RecordServers.class);
        names.put("begin-downtime", MetadataChange.BeginDowntime.class);
        names.put("end-downtime", MetadataChange.EndDowntime.class);
        names.put("begin-maintenance", MetadataChange.BeginMaintenance.class);
        names.put("end-maintenance", MetadataChange.EndMaintenance.class);
        names.put("lock-servers", MetadataChange.LockServers.class);
        names.put("renew-locks", MetadataChange.RenewLocks.class);
        names.put("unlock-servers", MetadataChange.UnlockServers.class);
        names.put("register-candidate", MetadataChange.RegisterCandidate.class);
        names.put("withdraw-candidate", MetadataChange.WithdrawCandidate.class);
        names.put("set-permanent-rule", MetadataChange.SetPermanentRule.class);
        names.put("put-instance-tag", MetadataChange.PutTag.class);
        names.put("delete-instance-tag", MetadataChange.DeleteTag.class);
        names.put("put-record-entry", RecordChange.PutEntry.class);
        names.put("remove-record-entry", RecordChange.RemoveEntry.class);
        names.put("register-hostname-unresolve", MetadataChange.SetHostnameOverride.class);
        names.put("set-cluster-alias-manual-override", MetadataChange.SetAliasOverride.class);
        names.put("register-failure-detection", RecoveryChange.RegisterDetection.class);
        names.put("write-recovery", RecoveryChange.RegisterRecovery.class);
        names.put("replace-recovery", RecoveryChange.ReplaceRecovery.class);
        names.put("record-undertaking", RecoveryChange.RecordIntent.class);
        names.put("publish-successor", RecoveryChange.PublishSuccessor.class);
        names.put("write-recovery-step", RecoveryChange.RecordSteps.class);
        names.put("resolve-recovery", RecoveryChange.ResolveRecovery.class);
        names.put("correct-recovery-cost", RecoveryChange.CorrectCost.class);
        names.put("confirm-recovery-commits", RecoveryChange.ConfirmCommits.class);
        names.put("owe-recovery-hooks", RecoveryChange.MarkHooksPending.class);
        names.put("settle-recovery-hooks", RecoveryChange.CompleteHooks.class);
        names.put("set-server-status", RecoveryChange.SetServerStatus.class);
        names.put("migrate-server-statuses", RecoveryChange.MigrateServerStatuses.class);
        names.put("abandon-recovery", RecoveryChange.AbandonRecovery.class);
        names.put("ack-recovery", RecoveryChange.Acknowledge.class);
        names.put("set-recoveries-disabled", RecoveryChange.SetRecoveriesDisabled.class);
        names.put("add-server-intent", IntentChange.AddServerIntent.class);
        names.put("drop-server-intent", IntentChange.DropServerIntent.class);
        names.put("drop-required-gtids", IntentChange.DropRequiredGtids.class);
        names.put("report-lost-gtids", IntentChange.ReportLostGtids.class);
        names.put("record-lossless-end", LosslessEndChange.RecordLosslessEnd.class);
        names.put("record-successors-gtids", LosslessEndChange.RecordSuccessorsGtids.class);
        names.put("record-release", LosslessEndChange.RecordRelease.class);
        names.put("record-survival", LosslessEndChange.RecordSurvival.class);
        names.put("record-restart", LosslessEndChange.RecordRestart.class);
        names.put("drop-lossless-end", LosslessEndChange.DropLosslessEnd.class);
        names.put("record-discard", DiscardChange.RecordDiscard.class);
        names.put("advance-discard", DiscardChange.AdvanceDiscard.class);
        names.put("withdraw-discard", DiscardChange.WithdrawDiscard.class);
        names.put("settle-discard-holder", DiscardChange.SettleHolder.class);
        names.put("restore-recoveries", RestoreRecoveries.class);
        names.put("remove-lapsed", HousekeepingChange.RemoveExpired.class);
        names.put("trim-history", HousekeepingChange.TrimHistory.class);
        names.put("activate-format", HousekeepingChange.ActivateFormat.class);
        names.put("put-key-values", KeyValueChange.PutKeyValues.class);
        names.put("write-key-values", KeyValueChange.WriteKeyValues.class);
        names.put("submit-pool-instances", RegistrationChange.SubmitPool.class);
        names.put("put-host-attribute", RegistrationChange.PutHostAttribute.class);
        names.put("injected-pseudo-gtid", RegistrationChange.RecordInjectedPseudoGtid.class);
        names.put("generate-access-token", RegistrationChange.GenerateAccessToken.class);
        names.put("acquire-access-token", RegistrationChange.AcquireAccessToken.class);
        names.put("create-api-token", UserChange.CreateApiToken.class);
        names.put("revoke-api-token", UserChange.RevokeApiToken.class);
        names.put("update-token-owner", UserChange.UpdateTokenOwner.class);
        names.put("end-session", UserChange.EndSession.class);
        names.put("record-audits", AuditChange.RecordAudits.class);
        names.put("update-alerts", AlertChange.UpdateAlerts.class);
        names.put("record-topologies", TopologyChange.RecordTopologies.class);
        names.put("begin-operation", OperationChange.BeginOperation.class);
        names.put("end-operation", OperationChange.EndOperation.class);
        names.put("withdraw-operation", OperationChange.WithdrawOperation.class);
        names.put("identify-cluster", ClusterChange.RegisterCluster.class);
        names.put("review-cluster", ClusterChange.UpdateCluster.class);
        names.put("follow-cluster", ClusterChange.RenameCluster.class);
        names.put("retire-cluster", ClusterChange.RemoveCluster.class);
        names.put("apply-declaration", ClusterChange.ApplyDeclaration.class);
        names.put("set-cluster-policy", ClusterChange.SetPolicy.class);
        names.put("set-cluster-downtime", ClusterChange.SetDowntime.class);
        names.put("create-job", JobChange.CreateJob.class);
        names.put("pause-job", JobChange.PauseJob.class);
        names.put("resume-job", JobChange.ResumeJob.class);
        names.put("cancel-job", JobChange.CancelJob.class);
        names.put("release-job", JobChange.ReleaseJob.class);
        names.put("expire-job", JobChange.ExpireJob.class);
        names.put("begin-job-step", JobChange.BeginJobStep.class);
        names.put("record-job-step", JobChange.RecordJobStep.class);
        names.put("stop-job", JobChange.StopJob.class);
        names.put("end-job-clean-up", JobChange.EndJobCleanUp.class);
        return Collections.unmodifiableMap(names);
    }

    private static ObjectMapper mapper() {
        SimpleModule module = new SimpleModule("instance keys as map keys")
                .addKeySerializer(InstanceKey.class, new KeyWriter())
                .addKeyDeserializer(InstanceKey.class, new KeyReader())
                .addSerializer(GtidSet.class, new GtidSetCodec.Writer())
                .addDeserializer(GtidSet.class, new GtidSetCodec.Reader())
                .addSerializer(FindingKey.class, ToStringSerializer.instance)
                .addDeserializer(FindingKey.class, new FindingKeyReader())
                .addSerializer(KeyValues.class, new KeyValuesCodec.Writer())
                .addDeserializer(KeyValues.class, new KeyValuesCodec.Reader());
        // Tolerate unpaired surrogates, which JSON input or a truncated string may contain.
        CBORFactory factory = CBORFactory.builder()
                .enable(CBORGenerator.Feature.LENIENT_UTF_ENCODING)
                // Lift Jackson's limits, so that everything that was stored can be read back. Size limits are enforced
                // before a change is proposed.
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNameLength(Integer.MAX_VALUE)
                        .maxStringLength(Integer.MAX_VALUE)
                        .build())
                // Disable Jackson's symbol table for field names. Users choose map keys, and the table would retain
                // them and fail on many hash collisions.
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                .build();
        CBORMapper mapper = CBORMapper.builder(factory)
                .addModules(new Jdk8Module(), new JavaTimeModule(), module, new Format10Fields())
                .filterProvider(Format10Fields.WRITTEN)
                .addMixIn(Change.class, ChangeTypeMixin.class)
                .addMixIn(RecordEntry.class, EntryTypeMixin.class)
                .visibility(PropertyAccessor.ALL, JsonAutoDetect.Visibility.NONE)
                .visibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
                .visibility(PropertyAccessor.CREATOR, JsonAutoDetect.Visibility.ANY)
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                .build();
        NAMES.forEach((name, type) -> mapper.registerSubtypes(new NamedType(type, name)));
        ReservedTags.rows().forEach(row -> mapper.registerSubtypes(new NamedType(row.type(), row.name())));
        return mapper;
    }

    public static byte[] encode(Change change) {
        return encode(change, Formats.CURRENT);
    }

    /** @param format the log's active format. Before format 10, the {@link Format10Fields} are left out */
    public static byte[] encode(Change change, int format) {
        return change instanceof KeyValueChange keyValues
                ? KeyValueChangeCodec.encode(keyValues)
                : write(format < Formats.V10 ? OLDER_CHANGE_WRITER : CHANGE_WRITER, change);
    }

    public static byte[] encode(ReplicatedState state) {
        return write(writerOf(state), state);
    }

    /** Writes the same bytes as {@link #encode(ReplicatedState)}, and leaves the stream open. */
    public static void encode(ReplicatedState state, OutputStream out) throws IOException {
        writerOf(state).writeValue(out, state);
    }

    private static ObjectWriter writerOf(ReplicatedState state) {
        return MAPPER.writerFor(ReplicatedState.class)
                .with(state.format() < Formats.V10 ? Format10Fields.OMITTED : Format10Fields.WRITTEN);
    }

    /**
     * Decodes a change.
     *
     * @throws IllegalArgumentException if the bytes are not a change that this version knows
     */
    public static Change decodeChange(byte[] bytes) {
        return KeyValueChangeCodec.canDecode(bytes)
                ? KeyValueChangeCodec.decode(bytes)
                : read(CHANGE_READER, Change.class, bytes);
    }

    /**
     * Decodes a state.
     *
     * @throws IllegalArgumentException if the bytes are not a valid state
     */
    public static ReplicatedState decodeState(byte[] bytes) {
        return read(MAPPER.reader(), ReplicatedState.class, bytes);
    }

    /**
     * Decodes a state from a stream.
     *
     * @throws IllegalArgumentException if the bytes are not a valid state
     */
    public static ReplicatedState decodeState(InputStream in) {
        try {
            return MAPPER.readValue(in, ReplicatedState.class);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot decode the state: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the length in UTF-8 bytes of the longest field name or map key in a CBOR document. A host name that
     * occurs as a value also counts, with the longest possible port added to its length, because a later change may use
     * that server as a map key.
     */
    public static int maxNameLength(byte[] encoded) {
        int longest = 0;
        try (JsonParser in = MAPPER.createParser(encoded)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (token == JsonToken.FIELD_NAME) {
                    longest = Math.max(longest, in.currentName().getBytes(StandardCharsets.UTF_8).length);
                } else if (token == JsonToken.VALUE_STRING && "host".equals(in.currentName())) {
                    longest = Math.max(
                            longest, (Integer.MIN_VALUE + " " + in.getText()).getBytes(StandardCharsets.UTF_8).length);
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot decode " + encoded.length + " bytes: " + e.getMessage(), e);
        }
        return longest;
    }

    private static byte[] write(ObjectWriter writer, Object value) {
        try {
            return writer.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(
                    "cannot encode a " + value.getClass().getSimpleName(), e);
        }
    }

    private static <T> T read(ObjectReader reader, Class<T> type, byte[] bytes) {
        try {
            return reader.readValue(bytes, type);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    e instanceof InvalidTypeIdException unknown && unknown.getTypeId() != null
                            ? "cannot decode a change of unknown kind '" + unknown.getTypeId() + "': upgrade this node"
                            : "cannot decode " + bytes.length + " bytes as a " + type.getSimpleName() + ": "
                                    + e.getMessage(),
                    e);
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "op")
    private interface ChangeTypeMixin {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "tag")
    private interface EntryTypeMixin {}

    private static final class FindingKeyReader extends JsonDeserializer<FindingKey> {
        @Override
        public FindingKey deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return MarkText.findingKey(context.readValue(in, String.class));
        }
    }

    private static final class KeyWriter extends JsonSerializer<InstanceKey> {
        @Override
        public void serialize(InstanceKey key, JsonGenerator out, SerializerProvider provider) throws IOException {
            out.writeFieldName(key.port() + " " + key.host());
        }
    }

    private static final class KeyReader extends KeyDeserializer {
        @Override
        public Object deserializeKey(String text, DeserializationContext context) {
            int space = text.indexOf(' ');
            return new InstanceKey(text.substring(space + 1), Integer.parseInt(text.substring(0, space)));
        }
    }
}
