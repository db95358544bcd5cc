package io.quorate;

import com.sun.source.tree.CaseTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ConstantCaseLabelTree;
import com.sun.source.tree.EnhancedForLoopTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.SwitchExpressionTree;
import com.sun.source.tree.SwitchTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the source code that searches, splits or compares text that was written for people. Such text is recognized by the name
 * of its accessor, field or variable, and is followed through local variables, streams and lambdas within a method.
 */
@NullMarked
final class TextInspections extends TreeScanner<@Nullable Void, @Nullable Void> {

    private static final Pattern TEXT_NAME = Pattern.compile(
            "(reason|message|sentence|description|comment)s?|[a-z]\\w*(Reason|Message|Description)s?|remedy"
                    + "|evidence|owner|label|labelOn|errors?|note|meaning|describe\\w*|objection|commandHint|requestedBy");

    private static final Set<String> OPERATORS_TEXT = Set.of("reason", "owner", "comment");

    /** A database server writes their messages, and some facts are available only there. */
    private static final Set<String> SERVER_ERRORS = Set.of("ioError", "sqlError");

    /** An ID may be compared as a whole. */
    private static final Pattern ID_NAME = Pattern.compile("requestId|principal|uid");

    private static final Set<String> SEARCHES = Set.of(
            "startsWith",
            "endsWith",
            "matches",
            "matcher",
            "split",
            "indexOf",
            "lastIndexOf",
            "regionMatches",
            "isFoundIn",
            "parse",
            "parseInt",
            "parseLong");
    private static final Set<String> COMPARISONS =
            Set.of("equals", "equalsIgnoreCase", "contentEquals", "contains", "containsAll");

    /** Their result holds the text of their receiver. */
    private static final Set<String> CARRIERS = Set.of(
            "stream",
            "filter",
            "findFirst",
            "findAny",
            "toList",
            "get",
            "getFirst",
            "getLast",
            "orElse",
            "orElseThrow",
            "lines",
            "strip",
            "trim",
            "substring",
            "toLowerCase",
            "toUpperCase",
            "toString",
            "replace",
            "replaceAll",
            "replaceFirst");

    private final List<String> found = new ArrayList<>();
    private final Set<String> textVariables = new HashSet<>();
    private final String file;

    private TextInspections(String file) {
        this.file = file;
    }

    /** One line for each inspection, with the file's name and the expression. */
    static List<String> in(List<Path> sources) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources));
            List<String> all = new ArrayList<>();
            for (CompilationUnitTree unit : task.parse()) {
                TextInspections scanner = new TextInspections(
                        Path.of(unit.getSourceFile().toUri()).getFileName().toString());
                scanner.scan(unit, null);
                all.addAll(scanner.found);
            }
            return all;
        }
    }

    @Override
    public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
        textVariables.clear();
        return super.visitMethod(method, null);
    }

    @Override
    public @Nullable Void visitVariable(VariableTree variable, @Nullable Void unused) {
        super.visitVariable(variable, null);
        if (isText(variable.getInitializer())) {
            textVariables.add(variable.getName().toString());
        }
        return null;
    }

    @Override
    public @Nullable Void visitEnhancedForLoop(EnhancedForLoopTree loop, @Nullable Void unused) {
        if (isText(loop.getExpression())) {
            textVariables.add(loop.getVariable().getName().toString());
        }
        return super.visitEnhancedForLoop(loop, null);
    }

    @Override
    public @Nullable Void visitSwitch(SwitchTree choice, @Nullable Void unused) {
        checkSwitch(choice.getExpression(), choice.getCases());
        return super.visitSwitch(choice, null);
    }

    @Override
    public @Nullable Void visitSwitchExpression(SwitchExpressionTree choice, @Nullable Void unused) {
        checkSwitch(choice.getExpression(), choice.getCases());
        return super.visitSwitchExpression(choice, null);
    }

    private void checkSwitch(ExpressionTree selector, List<? extends CaseTree> cases) {
        if (isText(selector)
                && cases.stream()
                        .flatMap(branch -> branch.getLabels().stream())
                        .anyMatch(label -> label instanceof ConstantCaseLabelTree constant
                                && constant.getConstantExpression().getKind() == Tree.Kind.STRING_LITERAL)) {
            found.add(file + ": switch " + selector);
        }
    }

    @Override
    public @Nullable Void visitMemberReference(MemberReferenceTree reference, @Nullable Void unused) {
        if (inspects(nameOf(reference)) && isText(reference.getQualifierExpression())) {
            found.add(file + ": " + reference);
        }
        return super.visitMemberReference(reference, null);
    }

    @Override
    public @Nullable Void visitMethodInvocation(MethodInvocationTree call, @Nullable Void unused) {
        String name = nameOf(call);
        ExpressionTree receiver = receiverOf(call);
        boolean isOnText = isText(receiver);
        boolean isInspection = (inspects(name)
                        && (isOnText || call.getArguments().stream().anyMatch(this::isText))
                        && !detectsRepetition(call))
                || (SEARCHES.contains(name) && ID_NAME.matcher(nameOf(receiver)).matches())
                || (isOnText
                        && call.getArguments().stream()
                                .anyMatch(argument ->
                                        argument instanceof MemberReferenceTree && inspects(nameOf(argument))));
        if (isInspection) {
            found.add(file + ": " + call);
        }
        scan(receiver, null);
        for (ExpressionTree argument : call.getArguments()) {
            Set<String> outerVariables = Set.copyOf(textVariables);
            if (isOnText && argument instanceof LambdaExpressionTree lambda) {
                lambda.getParameters()
                        .forEach(parameter ->
                                textVariables.add(parameter.getName().toString()));
            }
            scan(argument, null);
            textVariables.retainAll(outerVariables);
        }
        return null;
    }

    /**
     * A comparison of two whole texts only keeps a message from being repeated. That does not hold for a stored reason or owner,
     * which an operator may have chosen.
     */
    private boolean detectsRepetition(MethodInvocationTree call) {
        return COMPARISONS.contains(nameOf(call))
                && Stream.concat(Stream.ofNullable(receiverOf(call)), call.getArguments().stream())
                        .allMatch(side -> isText(side)
                                && !(side instanceof MethodInvocationTree && OPERATORS_TEXT.contains(nameOf(side))));
    }

    private static boolean inspects(String method) {
        return SEARCHES.contains(method) || COMPARISONS.contains(method);
    }

    private boolean isText(@Nullable Tree tree) {
        return switch (tree) {
            case null -> false;
            case ParenthesizedTree inner -> isText(inner.getExpression());
            case IdentifierTree variable when textVariables.contains(nameOf(variable)) -> true;
            case MethodInvocationTree call
            when nameOf(call).equals("put") -> call.getArguments().stream().anyMatch(this::isText);
            case MethodInvocationTree call when SERVER_ERRORS.contains(nameOf(receiverOf(call))) -> false;
            case MethodInvocationTree call when CARRIERS.contains(nameOf(call)) -> isText(receiverOf(call));
            case MethodInvocationTree call
            when Set.of("map", "flatMap").contains(nameOf(call)) ->
                call.getArguments().stream()
                        .anyMatch(mapper ->
                                isText(mapper instanceof LambdaExpressionTree lambda ? lambda.getBody() : mapper));
            default -> TEXT_NAME.matcher(nameOf(tree)).matches();
        };
    }

    private static @Nullable ExpressionTree receiverOf(MethodInvocationTree call) {
        return call.getMethodSelect() instanceof MemberSelectTree member ? member.getExpression() : null;
    }

    private static String nameOf(@Nullable Tree tree) {
        return switch (tree) {
            case IdentifierTree identifier -> identifier.getName().toString();
            case MemberSelectTree member -> member.getIdentifier().toString();
            case MemberReferenceTree reference -> reference.getName().toString();
            case MethodInvocationTree call -> nameOf(call.getMethodSelect());
            case null, default -> "";
        };
    }
}
