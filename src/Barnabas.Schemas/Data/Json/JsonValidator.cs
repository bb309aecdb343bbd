using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Barnabas.Schemas;

/// <summary>
/// Checks a document against a JSON Schema. <c>format</c> is an annotation. A keyword that it cannot evaluate is an
/// error, so that nothing passes unchecked.
/// </summary>
/// <param name="patterns">The compiled patterns of the schema.</param>
internal sealed class JsonValidator(ConcurrentDictionary<string, Regex> patterns, WorkBudget budget)
{
    /// <summary>One timeout may come from a pause of the process.</summary>
    private const int MatchAttempts = 2;

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(1);

    private static readonly string[] Unsupported =
        ["unevaluatedProperties", "unevaluatedItems", "$dynamicRef", "$recursiveRef"];

    private int _depth;

    public void Validate(JsonSchemaNode root, JsonElement value)
    {
        if (Check(root, value) is { } problem)
        {
            throw new FormatException(JsonData.At(problem.Path, problem.Text));
        }
    }

    private static Problem Violation(JsonElement value, string keyword) =>
        new($"{JsonData.Excerpt(value)} violates {keyword}");

    private static bool HasType(JsonElement value, string type) => value.ValueKind switch
    {
        JsonValueKind.Number =>
            type == "number" || (type == "integer" && (value.TryGetInt64(out _) || ExactNumber.Of(value).IsInteger)),
        JsonValueKind.String => type == "string",
        JsonValueKind.Object => type == "object",
        JsonValueKind.Array => type == "array",
        JsonValueKind.Null => type == "null",
        _ => type == "boolean",
    };

    private static Problem? CheckBounds(JsonSchemaNode node, JsonElement value)
    {
        foreach ((string keyword, JsonSchemaNode.Constant bound) in node.Numbers)
        {
            ExactNumber? measure = (keyword[3..], value.ValueKind) switch
            {
                ("Length", JsonValueKind.String) => new($"{value}".EnumerateRunes().Count(), 0),
                ("Items", JsonValueKind.Array) => new(value.GetArrayLength(), 0),
                ("Properties", JsonValueKind.Object) => new(value.GetPropertyCount(), 0),
                (not ("Length" or "Items" or "Properties"), JsonValueKind.Number) => ExactNumber.Of(value),
                _ => null,
            };
            bool holds = measure is null || keyword switch
            {
                "multipleOf" => measure.IsMultipleOf(bound.Number!),
                "exclusiveMinimum" => measure.CompareTo(bound.Number!) > 0,
                "exclusiveMaximum" => measure.CompareTo(bound.Number!) < 0,
                [_, 'i', ..] => measure.CompareTo(bound.Number!) >= 0,
                _ => measure.CompareTo(bound.Number!) <= 0,
            };
            if (!holds)
            {
                return Violation(value, $"{keyword} {JsonData.Excerpt(bound.Value)}");
            }
        }

        return null;
    }

    /// <summary>Equal for equal values, however their numbers and members are spelled.</summary>
    private string KeyOf(JsonElement value)
    {
        budget.Spend(WorkBudget.NodeSteps + JsonMarshal.GetRawUtf8Value(value).Length);
        return value.ValueKind switch
        {
            JsonValueKind.Array => $"[{string.Join(',', value.EnumerateArray().Select(KeyOf))}]",
            JsonValueKind.Object => $"{{{string.Join(',', value.EnumerateObject()
                .Select(member => $"{member.Name.Length}:{member.Name}{KeyOf(member.Value)}")
                .Order(StringComparer.Ordinal))}}}",
            _ => new JsonSchemaNode.Constant(value).Key,
        };
    }

    /// <summary>Null if the value is valid.</summary>
    private Problem? Check(JsonSchemaNode? node, JsonElement value)
    {
        if (node is null)
        {
            return null;
        }

        budget.Spend(WorkBudget.NodeSteps);
        BinaryInput.CheckDepth(++_depth);
        if (node.Opaque.Count > 0 && Array.Find(Unsupported, node.Opaque.ContainsKey) is { } keyword)
        {
            throw new FormatException($"it cannot be checked, because the schema uses {keyword}");
        }

        Problem? problem = CheckValue(node, value) ?? value.ValueKind switch
        {
            JsonValueKind.Object => CheckMembers(node, value) ?? CheckNames(node, value),
            JsonValueKind.Array => CheckItems(node, value),
            _ => null,
        } ?? CheckCombinations(node, value);
        _depth--;
        return problem;
    }

    private Problem? CheckValue(JsonSchemaNode node, JsonElement value)
    {
        bool isScalar = value.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array);
        budget.Spend(isScalar ? JsonMarshal.GetRawUtf8Value(value).Length : 0);
        if (node.IsFalse)
        {
            return new("the schema allows nothing here");
        }

        if (node.Types?.Exists(type => HasType(value, type)) == false)
        {
            return new($"{JsonData.Excerpt(value)} is not of the type {string.Join(" or ", node.Types)}");
        }

        if (node.Values is { } allowed && KeyOf(value) is var key
            && !(isScalar ? allowed.ContainsKey(key) : allowed.Values.Any(constant => KeyOf(constant.Value) == key)))
        {
            return new($"{JsonData.Excerpt(value)} is not among the allowed values");
        }

        return node.Pattern is { } pattern && value.ValueKind == JsonValueKind.String && !Matches(pattern, $"{value}")
            ? Violation(value, $"the pattern {JsonData.Excerpt(pattern)}")
            : CheckBounds(node, value);
    }

    private Problem? CheckMembers(JsonSchemaNode node, JsonElement value)
    {
        if (node is { Properties.Count: 0, PatternProperties.Count: 0, AdditionalProperties: null })
        {
            return null;
        }

        foreach (JsonProperty member in value.EnumerateObject())
        {
            string name = member.Name;
            budget.Spend(WorkBudget.NodeSteps + name.Length);
            bool isDeclared = node.Properties.TryGetValue(name, out JsonSchemaNode? own);
            Problem? problem = Check(own, member.Value);
            foreach ((string pattern, JsonSchemaNode matching) in node.PatternProperties)
            {
                if (problem is null && Matches(pattern, name))
                {
                    (isDeclared, problem) = (true, Check(matching, member.Value));
                }
            }

            if ((isDeclared ? problem : Check(node.AdditionalProperties, member.Value)) is { } found)
            {
                return found.Inside(name);
            }
        }

        return null;
    }

    private Problem? CheckNames(JsonSchemaNode node, JsonElement value)
    {
        JsonSchemaNode? rule = node.OpaqueSchemas.GetValueOrDefault("propertyNames");
        if (rule is null && node is { Required.Count: 0, Dependents: [] })
        {
            return null;
        }

        budget.Spend(node.Required.Count + node.Dependents.Count);
        HashSet<string> names = [];
        foreach (JsonProperty member in value.EnumerateObject())
        {
            budget.Spend(WorkBudget.NodeSteps + member.Name.Length);
            names.Add(member.Name);
            if (rule is not null
                && Check(rule, JsonData.Parse(JsonText.ToBytes(json => json.WriteStringValue(member.Name)))) is { } bad)
            {
                return new($"the name {bad.Text}");
            }
        }

        return node.Required.FirstOrDefault(name => !names.Contains(name)) is { } missing
            ? new($"the property {JsonData.Excerpt(missing)} is missing")
            : node.Dependents.Where(dependent => names.Contains(dependent.Name))
                .Select(dependent => Check(dependent.Schema, value))
                .FirstOrDefault(static problem => problem is not null);
    }

    private Problem? CheckItems(JsonSchemaNode node, JsonElement value)
    {
        JsonSchemaNode? wanted = node.OpaqueSchemas.GetValueOrDefault("contains");
        HashSet<string>? seen = node.Opaque.ContainsKey("uniqueItems") ? [] : null;
        (int index, int contained) = (0, 0);
        foreach (JsonElement item in value.EnumerateArray())
        {
            budget.Spend(1);
            if (Check(index < node.PrefixItems.Count ? node.PrefixItems[index] : node.Items, item) is { } problem)
            {
                return problem.Inside($"{index}");
            }

            if (seen?.Add(KeyOf(item)) == false)
            {
                return Violation(value, "uniqueItems");
            }

            contained += wanted is not null && Check(wanted, item) is null ? 1 : 0;
            index++;
        }

        return wanted is not null && (contained < node.ContainsMin || contained > node.ContainsMax)
            ? Violation(value, "contains")
            : null;
    }

    private Problem? CheckCombinations(JsonSchemaNode node, JsonElement value)
    {
        foreach (JsonSchemaNode part in node.AllOf)
        {
            if (Check(part, value) is { } problem)
            {
                return problem;
            }
        }

        foreach ((List<JsonSchemaNode> branches, bool isExclusive) in node.Choices)
        {
            int fitting = branches.Where(branch => Check(branch, value) is null).Take(isExclusive ? 2 : 1).Count();
            if (fitting != 1)
            {
                return new($"{JsonData.Excerpt(value)} fits {(fitting == 0 ? "no branch" : "several branches")} of "
                    + (isExclusive ? "oneOf" : "anyOf"));
            }
        }

        return node.Not.Exists(excluded => Check(excluded, value) is null) ? Violation(value, "not")
            : !node.OpaqueSchemas.TryGetValue("if", out JsonSchemaNode? condition) ? null
            : Check(node.OpaqueSchemas.GetValueOrDefault(Check(condition, value) is null ? "then" : "else"), value);
    }

    private bool Matches(string pattern, string text, int attempt = 1)
    {
        // Steps cannot measure a match, so the clock is consulted for each.
        budget.Spend(WorkBudget.NodeSteps + text.Length);
        budget.Checkpoint?.Invoke();
        try
        {
            return patterns.GetOrAdd(pattern, static source => EcmaPattern.Compile(source, MatchTimeout)).IsMatch(text);
        }
        catch (RegexMatchTimeoutException timeout)
        {
            return attempt < MatchAttempts ? Matches(pattern, text, attempt + 1) : throw new FormatException(
                $"it cannot be checked, because the pattern {JsonData.Excerpt(pattern)} takes too long", timeout);
        }
        catch (ArgumentException)
        {
            throw new FormatException(
                $"it cannot be checked, because the pattern {JsonData.Excerpt(pattern)} is not understood");
        }
    }

    /// <param name="Path">Relative to the value that was checked.</param>
    private sealed record Problem(string Text, string Path = "")
    {
        public Problem Inside(string name) => this with { Path = $"/{JsonData.Excerpt(name)}{Path}" };
    }
}
