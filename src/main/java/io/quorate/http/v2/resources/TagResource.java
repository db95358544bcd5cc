package io.quorate.http.v2.resources;

import static io.quorate.api.v2.ProblemCode.NOT_SET;
import static io.quorate.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.api.v2.SettingRequests.Affected;
import io.quorate.api.v2.SettingRequests.TagDocument;
import io.quorate.api.v2.SettingRequests.TagRequest;
import io.quorate.http.Rejected;
import io.quorate.http.v2.Call;
import io.quorate.http.v2.Changes;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Finding;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.Query;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.Texts;
import io.quorate.model.InstanceKey;
import io.quorate.statemachine.ClusterState;
import io.quorate.statemachine.NoteChange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/** Tags on servers. They may be set before a server is watched. */
final class TagResource {

    private static final Query VALUE = Query.text("value", "Only where it has that value.");

    /** What a filter can name. */
    private static final Pattern NAME = Pattern.compile("[^\\s=,~!]{1,128}");

    private final Finding finding;
    private final Changes changes;

    TagResource(Finding finding, Changes changes) {
        this.finding = finding;
        this.changes = changes;
    }

    List<Endpoint> endpoints() {
        String tags = "instances/:instance/tags";
        return List.of(
                Endpoint.get(tags, "Its tags, by name")
                        .answersPage(TagDocument.class)
                        .mayFail(UNRESOLVABLE_NAME)
                        .asks(this::tags),
                Endpoint.get(tags + "/:tag", "One of its tags")
                        .answers(TagDocument.class)
                        .mayFail(NOT_SET, UNRESOLVABLE_NAME)
                        .asks(this::tag),
                Endpoint.put(tags + "/:tag", "Sets or replaces a tag")
                        .takes(TagRequest.class)
                        .answers(TagDocument.class)
                        .mayFail(UNRESOLVABLE_NAME)
                        .canBeTried()
                        .conditional()
                        .asks(this::put),
                Endpoint.delete(tags + "/:tag", "Removes a tag; nothing happens when there is none")
                        .answersNothing()
                        .mayFail(UNRESOLVABLE_NAME)
                        .canBeTried()
                        .conditional()
                        .asks(this::remove),
                Endpoint.delete("tags/:tag", "Removes a tag from all servers that have it")
                        .takes(VALUE)
                        .answers(Affected.class)
                        .canBeTried()
                        .asks(this::removeEverywhere));
    }

    private static Map<String, String> of(ClusterState state, InstanceKey key) {
        return state.notes().tags().getOrDefault(key, new TreeMap<>());
    }

    private static Optional<TagDocument> tag(ClusterState state, InstanceKey key, String name) {
        return Optional.ofNullable(of(state, key).get(name)).map(value -> new TagDocument(key.toString(), name, value));
    }

    private CompletionStage<Reply> tags(Call call) {
        return finding.key(call).thenApply(key -> {
            List<TagDocument> all = of(changes.state(), key).entrySet().stream()
                    .map(tag -> new TagDocument(key.toString(), tag.getKey(), tag.getValue()))
                    .toList();
            return Paging.byName(call, all, TagDocument::name, tag -> tag);
        });
    }

    private CompletionStage<Reply> tag(Call call) {
        String name = call.path("tag");
        return finding.key(call)
                .thenApply(key -> tag(changes.state(), key, name)
                        .map(Reply::of)
                        .orElseThrow(() -> new Rejected(NOT_SET, key + " has no tag '" + name + "'")));
    }

    private CompletionStage<Reply> put(Call call) {
        String name = call.path("tag");
        if (!NAME.matcher(name).matches()) {
            throw Call.wrong("tag", name, "1 to 128 characters without blanks and none of = , ~ !");
        }
        String value = call.body(TagRequest.class).value().strip();
        if (value.length() > 1_024) {
            throw Texts.body("value", "has " + value.length() + " characters; expected at most 1024");
        }
        return finding.key(call).thenCompose(key -> {
            call.requireUnchanged(tag(changes.state(), key, name));
            return changes.make(
                    call,
                    new NoteChange.PutTag(key, name, value),
                    (state, id) -> Reply.of(new TagDocument(key.toString(), name, value)));
        });
    }

    private CompletionStage<Reply> remove(Call call) {
        String name = call.path("tag");
        return finding.key(call).thenCompose(key -> {
            call.requireUnchanged(tag(changes.state(), key, name));
            return changes.make(call, new NoteChange.DeleteTag(key, name), (state, id) -> Reply.nothing());
        });
    }

    private CompletionStage<Reply> removeEverywhere(Call call) {
        String name = call.path("tag");
        Optional<String> value = call.query(VALUE.name());
        List<InstanceKey> carriers = changes.state().notes().tags().entrySet().stream()
                .filter(entry -> entry.getValue().containsKey(name))
                .filter(entry ->
                        value.isEmpty() || value.get().equals(entry.getValue().get(name)))
                .map(Map.Entry::getKey)
                .toList();
        return changes.makeAll(
                call,
                carriers.stream()
                        .map(key -> new NoteChange.DeleteTag(key, name))
                        .toList(),
                Reply.of(new Affected(
                        carriers.stream().map(InstanceKey::toString).toList())));
    }
}
