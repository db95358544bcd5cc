package io.quorate.http.v2.resources;

import static io.quorate.service.api.v2.ProblemCode.REFUSED_BY_STATE;
import static io.quorate.service.api.v2.ProblemCode.UNKNOWN_CLUSTER;

import io.quorate.http.v2.Call;
import io.quorate.http.v2.Endpoint;
import io.quorate.http.v2.QueryParameter;
import io.quorate.http.v2.Reply;
import io.quorate.http.v2.RequestFields;
import io.quorate.service.api.v2.DeclarationDocuments.DeclarationExport;
import io.quorate.service.api.v2.DeclarationDocuments.DeclarationReport;
import io.quorate.service.api.v2.DeclarationDocuments.DeclarationRequest;
import io.quorate.service.declaration.Declarations;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Applies and exports the file that declares aliases, policies, promotion rules and tags. */
record DeclarationResource(Declarations declarations) {

    private static final QueryParameter FORMAT =
            QueryParameter.oneOf("format", "The format of the file; yaml by default.", "yaml", "json");
    private static final QueryParameter CLUSTER = QueryParameter.text("cluster", "Only this cluster.");

    List<Endpoint> endpoints() {
        return List.of(
                Endpoint.get("declaration", "Aliases, policies, permanent promotion rules and tags, as a file")
                        .takes(FORMAT, CLUSTER)
                        .returns(DeclarationExport.class)
                        .mayFailWith(UNKNOWN_CLUSTER)
                        .handledAsyncBy(this::export),
                Endpoint.post("declaration", "Applies a file of aliases, policies, promotion rules and tags")
                        .takes(DeclarationRequest.class)
                        .returns(DeclarationReport.class)
                        .mayFailWith(REFUSED_BY_STATE)
                        .supportsDryRun()
                        .handledAsyncBy(this::apply));
    }

    // The file of a large fleet has megabytes, so neither handler works on an HTTP thread.

    private CompletionStage<Reply> export(Call call) {
        boolean isJson = call.query(FORMAT.name()).filter("json"::equals).isPresent();
        return CompletableFuture.supplyAsync(() -> Reply.of(declarations.export(call.query(CLUSTER.name()), isJson)));
    }

    private CompletionStage<Reply> apply(Call call) {
        DeclarationRequest request = call.body(DeclarationRequest.class);
        String file = RequestFields.required("file", request.file());
        return CompletableFuture.completedFuture(request.text())
                .thenComposeAsync(text -> declarations.apply(call, file, text))
                .thenApply(report -> Reply.of(report).withAuditNote(Declarations.summary(file, report)));
    }
}
