package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.NOT_SET;
import static io.quorate.service.api.v2.ProblemCode.UNRESOLVABLE_NAME;

import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.Paging;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.model.InstanceKey;
import io.quorate.service.FleetLookup;
import io.quorate.service.Rejected;
import io.quorate.service.TagSelector;
import io.quorate.service.Tags;
import io.quorate.service.api.v2.ChangeRequestDocuments.AffectedServers;
import io.quorate.service.api.v2.ChangeRequestDocuments.TagDocument;
import io.quorate.service.api.v2.ChangeRequestDocuments.TagRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Tags on servers. A tag can be set before its server is discovered. */
record TagResource(FleetLookup fleet, Tags tags) {

    private static final QueryParameter VALUE = QueryParameter.text("value", "Only tags with this value.");

    List<Endpoint> endpoints() {
        String path = "instances/:instance/tags";
        return List.of(
                Endpoint.get(path, "A server's tags, by name")
                        .returnsPage(TagDocument.class)
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::list),
                Endpoint.get(path + "/:tag", "One tag of a server")
                        .returns(TagDocument.class)
                        .mayFailWith(NOT_SET, UNRESOLVABLE_NAME)
                        .handledAsyncBy(this::tag),
                Endpoint.put(path + "/:tag", "Sets or replaces a tag")
                        .takes(TagRequest.class)
                        .returns(TagDocument.class)
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::put),
                Endpoint.delete(path + "/:tag", "Removes a tag, if it exists")
                        .returnsNoContent()
                        .mayFailWith(UNRESOLVABLE_NAME)
                        .supportsDryRun()
                        .supportsConditionalRequests()
                        .handledAsyncBy(this::remove),
                Endpoint.delete("tags/:tag", "Removes a tag from all servers that have it")
                        .takes(VALUE)
                        .returns(AffectedServers.class)
                        .supportsDryRun()
                        .handledAsyncBy(this::removeEverywhere));
    }

    private Optional<TagDocument> tag(InstanceKey key, String name) {
        return Optional.ofNullable(tags.of(key).get(name)).map(value -> new TagDocument(key.toString(), name, value));
    }

    private CompletionStage<Reply> list(Call call) {
        return fleet.of(call).resolveKey(call.path("instance")).thenApply(key -> {
            List<TagDocument> documents = tags.of(key).entrySet().stream()
                    .map(tag -> new TagDocument(key.toString(), tag.getKey(), tag.getValue()))
                    .toList();
            return Paging.byName(call, documents, TagDocument::name, tag -> tag);
        });
    }

    private CompletionStage<Reply> tag(Call call) {
        String name = call.path("tag");
        return fleet.of(call)
                .resolveKey(call.path("instance"))
                .thenApply(key -> tag(key, name)
                        .map(Reply::of)
                        .orElseThrow(() -> new Rejected(NOT_SET, key + " has no tag '" + name + "'")));
    }

    private CompletionStage<Reply> put(Call call) {
        String name = call.path("tag");
        if (!Tags.isValidName(name)) {
            throw Rejected.invalidParameter("tag", name, Tags.NAME_RULE);
        }
        String value = call.body(TagRequest.class).value().strip();
        if (value.length() > Tags.MAX_VALUE_LENGTH) {
            throw Rejected.invalidField(
                    "value", "has " + value.length() + " characters; expected at most " + Tags.MAX_VALUE_LENGTH);
        }
        return fleet.of(call).resolveKey(call.path("instance")).thenCompose(key -> {
            call.requireUnchanged(tag(key, name));
            return tags.put(call, key, name, value)
                    .thenApply(state -> Reply.of(new TagDocument(key.toString(), name, value)));
        });
    }

    private CompletionStage<Reply> remove(Call call) {
        String name = call.path("tag");
        return call.resolveInstanceIfUnchanged(fleet, key -> tag(key, name))
                .thenCompose(key -> tags.remove(call, key, name))
                .thenApply(ignored -> Reply.noContent());
    }

    private CompletionStage<Reply> removeEverywhere(Call call) {
        String name = call.path("tag");
        Optional<String> value = call.query(VALUE.name());
        TagSelector tag = new TagSelector(name, value.orElse(""), value.isPresent(), /* isNegated= */ false);
        return tags.removeMatching(call, tag, key -> true)
                .thenApply(servers -> Reply.of(new AffectedServers(
                        servers.stream().map(InstanceKey::toString).toList())));
    }
}
