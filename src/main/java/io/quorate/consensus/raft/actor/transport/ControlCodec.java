package io.quorate.consensus.raft.actor.transport;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.quorate.consensus.raft.core.membership.MembershipChange;
import io.quorate.consensus.raft.core.message.AppendResponse;
import io.quorate.consensus.raft.core.message.Message;
import io.quorate.consensus.raft.core.message.ReadIndexRequest;
import io.quorate.consensus.raft.core.message.ReadIndexResponse;
import io.quorate.consensus.raft.core.message.SnapshotAck;
import io.quorate.consensus.raft.core.message.TimeoutNow;
import io.quorate.consensus.raft.core.message.VoteRequest;
import io.quorate.consensus.raft.core.message.VoteResponse;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Uses CBOR to encode the messages that carry no log entries. Each type has a fixed name on the wire, so classes can be
 * renamed. In those names, {@code ?} marks a request and {@code !} a response. Unknown fields are skipped, so a newer
 * node can add fields.
 */
final class ControlCodec {

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "t")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = VoteRequest.class, name = "vote?"),
        @JsonSubTypes.Type(value = VoteResponse.class, name = "vote!"),
        @JsonSubTypes.Type(value = AppendResponse.class, name = "append!"),
        @JsonSubTypes.Type(value = SnapshotAck.class, name = "chunk!"),
        @JsonSubTypes.Type(value = TimeoutNow.class, name = "now"),
        @JsonSubTypes.Type(value = ReadIndexRequest.class, name = "read?"),
        @JsonSubTypes.Type(value = ReadIndexResponse.class, name = "read!")
    })
    private interface MessageNames {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "t")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Payload.Protocol.class, name = "raft"),
        @JsonSubTypes.Type(value = Payload.Hello.class, name = "hello"),
        @JsonSubTypes.Type(value = Payload.ProposalRefused.class, name = "refused"),
        @JsonSubTypes.Type(value = Payload.ChangeRequest.class, name = "change?"),
        @JsonSubTypes.Type(value = Payload.TransferRequest.class, name = "transfer?"),
        @JsonSubTypes.Type(value = Payload.LeaderResponse.class, name = "answer"),
        @JsonSubTypes.Type(value = Payload.MembershipReport.class, name = "census"),
        @JsonSubTypes.Type(value = Payload.RemovalNotice.class, name = "removed")
    })
    private interface PayloadNames {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "t")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = MembershipChange.AddLearner.class, name = "add"),
        @JsonSubTypes.Type(value = MembershipChange.Promote.class, name = "promote"),
        @JsonSubTypes.Type(value = MembershipChange.Remove.class, name = "remove"),
        @JsonSubTypes.Type(value = MembershipChange.ReplaceIncarnation.class, name = "replace"),
        @JsonSubTypes.Type(value = MembershipChange.BindIncarnation.class, name = "bind"),
        @JsonSubTypes.Type(value = MembershipChange.Relabel.class, name = "relabel"),
        @JsonSubTypes.Type(value = MembershipChange.SetPriority.class, name = "prefer")
    })
    private interface ChangeNames {}

    private static final ObjectMapper MAPPER = CBORMapper.builder()
            .addModule(new Jdk8Module())
            .addMixIn(Message.class, MessageNames.class)
            .addMixIn(Payload.class, PayloadNames.class)
            .addMixIn(MembershipChange.class, ChangeNames.class)
            .visibility(PropertyAccessor.ALL, JsonAutoDetect.Visibility.NONE)
            .visibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
            .visibility(PropertyAccessor.CREATOR, JsonAutoDetect.Visibility.ANY)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            // An unpaired surrogate in operator input is replaced instead of causing an exception.
            .enable(CBORGenerator.Feature.LENIENT_UTF_ENCODING)
            .build();

    private ControlCodec() {}

    static byte[] encode(Payload payload) {
        try {
            return MAPPER.writerFor(Payload.class).writeValueAsBytes(payload);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot encode a " + payload.getClass().getSimpleName(), e);
        }
    }

    /**
     * Decodes a payload.
     *
     * @throws IllegalArgumentException if the bytes are not a message that this version knows
     */
    static Payload decode(byte[] bytes) {
        try {
            return MAPPER.readValue(bytes, Payload.class);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot decode a message of " + bytes.length + " bytes: " + e.getMessage(), e);
        }
    }
}
