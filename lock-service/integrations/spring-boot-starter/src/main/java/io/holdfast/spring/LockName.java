package io.holdfast.spring;

import io.holdfast.client.Lease;
import io.holdfast.client.LockNames;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.EvaluationException;
import org.springframework.expression.Expression;
import org.springframework.expression.ParseException;
import org.springframework.expression.ParserContext;
import org.springframework.expression.PropertyAccessor;
import org.springframework.expression.TypedValue;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.common.LiteralExpression;
import org.springframework.expression.common.TemplateAwareExpressionParser;
import org.springframework.expression.common.TemplateParserContext;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.util.CollectionUtils;

/**
 * The name of a lock with expressions over a method's parameters: {@code "orders/{id}"}. {@code
 * "orders/{*ids}"} gives a name for each element.
 */
final class LockName {
  private static final TemplateParserContext BRACES = new TemplateParserContext("{", "}");

  private final String template;
  private final Method method;
  private final List<Expression> parts;
  private final String[] parameters;

  /** The part with a star, if there is one. */
  private final List<Expression> starred = new ArrayList<>();

  /**
   * @throws IllegalArgumentException if the template is no expression, or the parameters' names are
   *     not known
   */
  LockName(String template, Method method) {
    this.template = template;
    this.method = method;
    this.parts = parts(template, method);
    this.parameters = parameters();
    parts.forEach(this::checkParameter);
    if (starred.size() > 1) {
      throw new IllegalArgumentException(
          "the lock name '" + template + "' of " + method + " may have only one {*...}");
    }
    if (!starred.isEmpty() && List.of(method.getParameterTypes()).contains(Lease.class)) {
      throw new IllegalArgumentException(
          "'"
              + template
              + "' names several locks; give "
              + method
              + " a List<Lease> instead of the Lease");
    }
  }

  /**
   * The parameter that a text names after a prefix, also as {@code p0}, {@code a0} or {@code
   * root.args[0]} like the SpEL of other annotations.
   *
   * @param prefix a regular expression
   */
  static Optional<String> parameterIn(String text, String prefix, Method method) {
    String[] names = new DefaultParameterNameDiscoverer().getParameterNames(method);
    for (int i = 0; i < (names == null ? method.getParameterCount() : names.length); i++) {
      String name = names == null ? method.getParameters()[i].getName() : names[i];
      String use =
          "(%s)(%s|[ap]%s|root\\.args\\[%3$s])(?!\\p{javaJavaIdentifierPart})"
              .formatted(prefix, Pattern.quote(name), i);
      if (Pattern.compile(use).matcher(text).find()) {
        return Optional.of(name);
      }
    }
    return Optional.empty();
  }

  /** Refuses a parameter outside braces, and an expression that begins with an unknown name. */
  private void checkParameter(Expression part) {
    if (part instanceof LiteralExpression) {
      parameterIn(part.getExpressionString(), "#", method)
          .ifPresent(
              parameter -> {
                throw new IllegalArgumentException(
                    "the lock name '%s' of %s is literal text outside braces, so all values of %s would share one lock. Write it in braces and without '#', as in \"orders/{%3$s}\""
                        .formatted(template, method, parameter));
              });
    } else if (part instanceof SpelExpression expression) {
      SpelNode first = expression.getAST();
      while (first instanceof CompoundExpression) {
        first = first.getChild(0);
      }
      String name = first.toStringAST().replace("#", "");
      if ((first instanceof PropertyOrFieldReference || first instanceof VariableReference)
          && !List.of(parameters).contains(name)
          && !List.of("#root", "#this").contains(first.toStringAST())) {
        throw new IllegalArgumentException(problem(part, "there is no parameter " + name));
      }
    }
  }

  private List<Expression> parts(String template, Method method) {
    try {
      Expression parsed = new Parser().parseExpression(template, BRACES);
      return parsed instanceof CompositeStringExpression several
          ? List.of(several.getExpressions())
          : List.of(parsed);
    } catch (ParseException wrong) {
      throw new IllegalArgumentException(
          "the lock name '" + template + "' of " + method + ": " + wrong.getMessage(), wrong);
    }
  }

  private final class Parser extends TemplateAwareExpressionParser {
    @Override
    protected Expression doParseExpression(String text, @Nullable ParserContext context) {
      boolean star = text.startsWith("*");
      Expression parsed = new SpelExpressionParser().parseRaw(star ? text.substring(1) : text);
      if (star) {
        starred.add(parsed);
      }
      return parsed;
    }
  }

  private String[] parameters() {
    String[] names = new DefaultParameterNameDiscoverer().getParameterNames(method);
    if (names != null) {
      return names;
    }
    if (parts.stream().allMatch(LiteralExpression.class::isInstance)) {
      return new String[0];
    }
    throw new IllegalArgumentException(
        "the lock name '"
            + template
            + "' needs the names of the parameters of "
            + method
            + "; compile with -parameters");
  }

  /**
   * The distinct names for a call.
   *
   * @throws IllegalArgumentException if an expression fails, or gives null or an identity
   */
  List<String> of(@Nullable Object[] arguments) {
    Map<String, @Nullable Object> values = new HashMap<>();
    for (int i = 0; i < parameters.length; i++) {
      values.put(parameters[i], arguments[i]);
    }
    StandardEvaluationContext context = new StandardEvaluationContext(values);
    context.addPropertyAccessor(Parameters.BY_NAME);
    context.setVariables(values);
    List<String> names = List.of("");
    for (Expression part : parts) {
      Object value = value(part, context);
      List<String> texts =
          starred.contains(part) ? elements(part, value) : List.of(text(part, value));
      names = names.stream().flatMap(name -> texts.stream().map(text -> name + text)).toList();
    }
    return names.stream().map(LockNames::escape).distinct().toList();
  }

  private List<String> elements(Expression part, Object value) {
    if (!(value instanceof Collection<?>) && !value.getClass().isArray()) {
      throw new IllegalArgumentException(problem(part, "a star needs a collection or an array"));
    }
    Collection<?> elements =
        value instanceof Collection<?> given ? given : CollectionUtils.arrayToList(value);
    return elements.stream().map(element -> text(part, element)).toList();
  }

  private String text(Expression part, @Nullable Object value) {
    if (value == null) {
      throw new IllegalArgumentException(problem(part, "an element is null"));
    }
    try {
      return LockNames.text(value);
    } catch (IllegalArgumentException identity) {
      throw new IllegalArgumentException(problem(part, identity.getMessage()), identity);
    }
  }

  /** Lets an expression name a parameter without a {@code #}. */
  private enum Parameters implements PropertyAccessor {
    BY_NAME;

    @Override
    public Class<?>[] getSpecificTargetClasses() {
      return new Class<?>[] {Map.class};
    }

    @Override
    public boolean canRead(EvaluationContext context, @Nullable Object target, String name) {
      return target instanceof Map<?, ?> values && values.containsKey(name);
    }

    @Override
    public TypedValue read(EvaluationContext context, @Nullable Object target, String name) {
      return new TypedValue(target instanceof Map<?, ?> values ? values.get(name) : null);
    }

    @Override
    public boolean canWrite(EvaluationContext context, @Nullable Object target, String name) {
      return false;
    }

    @Override
    public void write(
        EvaluationContext context,
        @Nullable Object target,
        String name,
        @Nullable Object newValue) {
      throw new UnsupportedOperationException("parameters are read only");
    }
  }

  private Object value(Expression part, StandardEvaluationContext context) {
    try {
      Object value = part.getValue(context);
      if (value != null) {
        return value;
      }
    } catch (EvaluationException failed) {
      throw new IllegalArgumentException(problem(part, failed.getMessage()), failed);
    }
    throw new IllegalArgumentException(problem(part, "it is null"));
  }

  private String problem(Expression part, @Nullable String why) {
    return "{%s} in the lock name '%s' has no value: %s. The parameters of %s are %s"
        .formatted(
            part.getExpressionString(), template, why, method.getName(), List.of(parameters));
  }
}
