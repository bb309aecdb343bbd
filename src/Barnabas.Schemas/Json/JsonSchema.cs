using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Barnabas.Schemas;

/// <summary>Parses a JSON Schema. A <c>$ref</c> is resolved in the document and its imports, never fetched.</summary>
internal sealed class JsonSchema : ParsedSchema
{
    /// <summary>What <c>unevaluatedProperties</c> looks into.</summary>
    private static readonly string[] InPlaceKeywords =
    [
        "$ref", "$dynamicRef", "$recursiveRef", "allOf", "anyOf", "oneOf", "if", "dependentSchemas", "dependencies",
        "additionalProperties",
    ];

    /// <summary>4, 6, 7, or a year. Without <c>$schema</c>, the keywords of all drafts count.</summary>
    private readonly int _draft;
    private readonly JsonElement _source;
    private readonly JsonSchemaNode _root;
    private readonly List<SchemaImport> _visible;
    private readonly WorkBudget _budget;

    /// <summary>By "#" and a JSON pointer or an anchor, and by <c>$id</c>.</summary>
    private readonly Dictionary<string, JsonSchemaNode> _nodes = [];
    private readonly Queue<Link> _links = new();

    public JsonSchema(JsonElement source, IReadOnlyList<SchemaImport> imports, WorkBudget budget)
        : base(imports)
    {
        _source = source;
        _budget = budget;
        string dialect = source.ValueKind == JsonValueKind.Object ? TextOf(source, "$schema") ?? "" : "";
        _draft = dialect.Contains("draft-04") ? 4
            : dialect.Contains("draft-06") ? 6
            : dialect.Contains("draft-07") ? 7
            : dialect.Contains("2019-09") ? 2019
            : 2020;
        _visible = AllImports(budget);
        _root = Read(source, "#", "#");
        ResolveLinks();
    }

    public override SchemaFormat Format => SchemaFormat.Json;

    public JsonSchemaNode Root => _root;

    public string? Title => _source.ValueKind == JsonValueKind.Object
        && _source.TryGetProperty("title", out JsonElement title) && title.ValueKind == JsonValueKind.String
            ? title.GetString()
            : null;

    private protected override string Print(bool normalize) => JsonText.Print(_source, normalize);

    private protected override void Compare(ParsedSchema writer, Comparison comparison) =>
        new JsonSchemaCompatibility(comparison).Check("", _root, ((JsonSchema)writer)._root);

    private static JsonElement Expect(JsonElement value, JsonValueKind kind, string path) => value.ValueKind == kind
        ? value
        : throw new InvalidSchemaException($"{path} must be of the type {kind.ToString().ToLowerInvariant()}");

    private static List<string> Strings(JsonElement value, string path)
    {
        List<string> strings = [];
        foreach (JsonElement item in Expect(value, JsonValueKind.Array, path).EnumerateArray())
        {
            strings.Add(Expect(item, JsonValueKind.String, $"an item of {path}").GetString()!);
        }

        return strings;
    }

    private static string Escape(string name) =>
        name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);

    private static void ReadAssertion(JsonSchemaNode node, JsonElement owner, string keyword, JsonElement value)
    {
        switch (keyword)
        {
            case "type":
                node.Types = value.ValueKind == JsonValueKind.String ? [value.GetString()!] : Strings(value, keyword);
                node.Types = [.. node.Types.Distinct()];
                if (node.Types.Find(static type => type is not ("null" or "boolean" or "object" or "array" or "number"
                    or "integer" or "string")) is { } unknown)
                {
                    throw new InvalidSchemaException($"\"{unknown}\" is not a type");
                }

                break;
            case "const":
                JsonSchemaNode.Constant only = new(value);
                node.AllOf.Add(new JsonSchemaNode { Values = new() { [only.Key] = only } });
                break;
            case "enum":
                node.Values = [];
                foreach (JsonElement item in Expect(value, JsonValueKind.Array, keyword).EnumerateArray())
                {
                    JsonSchemaNode.Constant constant = new(item);
                    node.Values[constant.Key] = constant;
                }

                break;
            case "required":
                node.Required.UnionWith(Strings(value, keyword));
                break;
            case "exclusiveMinimum" or "exclusiveMaximum" when value.ValueKind != JsonValueKind.Number:
                // In draft 4 it is a flag on the bound.
                string inclusive = keyword == "exclusiveMinimum" ? "minimum" : "maximum";
                if (value.ValueKind != JsonValueKind.False && owner.TryGetProperty(inclusive, out JsonElement bound))
                {
                    node.Numbers[keyword] = new(Expect(bound, JsonValueKind.Number, keyword));
                }

                break;
            case "minimum" or "maximum" or "exclusiveMinimum" or "exclusiveMaximum" or "multipleOf" or "minLength"
                or "maxLength" or "minItems" or "maxItems" or "minProperties" or "maxProperties":
                node.Numbers[keyword] = new(Expect(value, JsonValueKind.Number, keyword));
                break;
            case "uniqueItems" when value.ValueKind != JsonValueKind.False:
            case "pattern" or "dependencies" or "dependentRequired" or "dependentSchemas" or "propertyNames" or "if"
                or "contains" or "format" or "$dynamicRef" or "$recursiveRef":
                node.Opaque[keyword] = string.Join(',', JsonSchemaNode.GroupOf(keyword).Select(name =>
                    owner.TryGetProperty(name, out JsonElement part) ? JsonText.Print(part, sorted: true) : ""));
                break;
        }
    }

    /// <summary>Branches that only give titles to different constants; an enum is compared in linear time.</summary>
    private static JsonSchemaNode? AsEnum(JsonElement branches)
    {
        Dictionary<string, JsonSchemaNode.Constant> values = [];
        return branches.ValueKind == JsonValueKind.Array && branches.EnumerateArray().All(branch =>
            branch.ValueKind == JsonValueKind.Object
            && branch.EnumerateObject().All(static member => member.Name is "const" or "title" or "description")
            && branch.TryGetProperty("const", out JsonElement value)
            && new JsonSchemaNode.Constant(value) is { Type: not ("object" or "array") } constant
            && values.TryAdd(constant.Key, constant))
            ? new JsonSchemaNode { Values = values }
            : null;
    }

    private static int FirstDraftOf(string keyword) => keyword switch
    {
        "const" or "contains" or "propertyNames" => 6,
        "if" => 7,
        "unevaluatedProperties" or "unevaluatedItems" or "dependentRequired" or "dependentSchemas"
            or "minContains" or "maxContains" => 2019,
        "prefixItems" => 2020,
        _ => 4,
    };

    /// <param name="resource">The path of the nearest schema with an <c>$id</c>, where pointers begin.</param>
    private JsonSchemaNode Read(JsonElement source, string path, string resource)
    {
        _budget.Spend((10 * WorkBudget.NodeSteps) + path.Length);
        if (_nodes.TryGetValue(path, out JsonSchemaNode? known))
        {
            return known;
        }

        JsonSchemaNode node = _nodes[path] = new JsonSchemaNode { IsFalse = source.ValueKind == JsonValueKind.False };
        if (source.ValueKind is JsonValueKind.True or JsonValueKind.False)
        {
            return node;
        }

        if (TextOf(Expect(source, JsonValueKind.Object, path), "$id") is { } id and not ['#', '/', ..])
        {
            _nodes.TryAdd(id.TrimEnd('#'), node);
            resource = id.StartsWith('#') ? resource : path;
        }

        if (TextOf(source, "$anchor") is { } anchor && !anchor.StartsWith('/'))
        {
            _nodes.TryAdd($"#{anchor}", node);
        }

        bool ignoresSiblings = _draft <= 7 && source.TryGetProperty("$ref", out _);
        foreach (JsonProperty property in source.EnumerateObject())
        {
            _budget.Spend(path.Length);
            // What the draft ignores is still read, since a reference may lead into it.
            bool applies = FirstDraftOf(property.Name) <= _draft && (!ignoresSiblings || property.Name == "$ref");
            JsonSchemaNode target = applies ? node : new JsonSchemaNode();
            ReadAssertion(target, source, property.Name, property.Value);
            ReadApplicator(target, source, property, $"{path}/{Escape(property.Name)}", resource);
            ReadForDocuments(target, property, path, resource);
        }

        return node;
    }

    private void ReadApplicator(
        JsonSchemaNode node, JsonElement owner, JsonProperty property, string path, string resource)
    {
        JsonElement value = property.Value;
        switch (property.Name)
        {
            case "$ref":
                _links.Enqueue(new Link(node, Expect(value, JsonValueKind.String, path).GetString()!, resource));
                break;
            case "properties" or "patternProperties" or "definitions" or "$defs":
                Dictionary<string, JsonSchemaNode> named = property.Name == "properties" ? node.Properties
                    : property.Name == "patternProperties" ? node.PatternProperties
                    : [];
                foreach (JsonProperty child in Expect(value, JsonValueKind.Object, path).EnumerateObject())
                {
                    named[child.Name] = Read(child.Value, $"{path}/{Escape(child.Name)}", resource);
                }

                break;
            case "additionalProperties":
            case "unevaluatedProperties" when !Array.Exists(InPlaceKeywords, name => owner.TryGetProperty(name, out _)):
                node.AdditionalProperties = Read(value, path, resource);
                break;
            case "prefixItems":
            case "items" when value.ValueKind == JsonValueKind.Array:
                node.PrefixItems.AddRange(ReadAll(value, path, resource));
                break;
            case "items":
            case "additionalItems" when owner.TryGetProperty("items", out JsonElement items)
                && items.ValueKind == JsonValueKind.Array:
                node.Items = Read(value, path, resource);
                break;
            case "not":
                node.Not.Add(Read(value, path, resource));
                break;
            case "allOf":
                node.AllOf.AddRange(ReadAll(value, path, resource));
                break;
            case "anyOf" or "oneOf" when _draft >= FirstDraftOf("const") && AsEnum(value) is { } values:
                node.AllOf.Add(values);
                break;
            case "anyOf" or "oneOf":
                node.Choices.Add(new(ReadAll(value, path, resource), IsExclusive: property.Name == "oneOf"));
                break;
            case "if" or "then" or "else" or "contains" or "propertyNames":
                _budget.Spend(JsonMarshal.GetRawUtf8Value(value).Length);
                node.OpaqueSchemas[property.Name] = Read(value, path, resource);
                break;
            case "unevaluatedItems" or "unevaluatedProperties" when value.ValueKind != JsonValueKind.True:
                // Their meaning depends on all keywords beside them.
                _budget.Spend(JsonMarshal.GetRawUtf8Value(owner).Length);
                node.Opaque[property.Name] = JsonText.Print(owner, sorted: true);
                Read(value, path, resource);
                break;
        }
    }

    /// <summary>What the comparison of schemas knows only as text.</summary>
    private void ReadForDocuments(JsonSchemaNode node, JsonProperty property, string owner, string resource)
    {
        switch (property.Name, property.Value.ValueKind)
        {
            case ("pattern", JsonValueKind.String):
                node.Pattern = property.Value.GetString();
                break;
            case ("minContains", JsonValueKind.Number) when property.Value.TryGetDouble(out double least):
                node.ContainsMin = least;
                break;
            case ("maxContains", JsonValueKind.Number) when property.Value.TryGetDouble(out double most):
                node.ContainsMax = most;
                break;
            case ("dependencies" or "dependentRequired" or "dependentSchemas", JsonValueKind.Object):
                foreach (JsonProperty child in property.Value.EnumerateObject())
                {
                    string path = $"{owner}/{property.Name}/{Escape(child.Name)}";
                    _budget.Spend(path.Length);
                    node.Dependents.Add((child.Name, child.Value.ValueKind == JsonValueKind.Array
                        ? new JsonSchemaNode { Required = [.. Strings(child.Value, path)] }
                        : Read(child.Value, path, resource)));
                }

                break;
        }
    }

    private List<JsonSchemaNode> ReadAll(JsonElement array, string path, string resource)
    {
        List<JsonSchemaNode> nodes = [];
        foreach (JsonElement item in Expect(array, JsonValueKind.Array, path).EnumerateArray())
        {
            nodes.Add(Read(item, $"{path}/{nodes.Count}", resource));
        }

        return nodes;
    }

    private void ResolveLinks()
    {
        while (_links.TryDequeue(out Link? link))
        {
            _budget.Spend((_visible.Count + 1L) * (WorkBudget.NodeSteps + link.Target.Length) + link.Resource.Length);
            string[] parts = link.Target.Split('#', 2);
            string fragment = parts.Length == 2 ? Uri.UnescapeDataString(parts[1]) : "";
            JsonSchemaNode? target = parts[0] == ""
                ? Find(link.Resource, fragment) ?? Find("#", fragment)
                : FindElsewhere(parts[0], fragment);
            link.Node.AllOf.Add(target ?? throw new InvalidSchemaException(
                $"the $ref {link.Target} is neither in the schema nor among its references; nothing is downloaded"));
        }
    }

    private JsonSchemaNode? FindElsewhere(string address, string fragment)
    {
        string? id = _source.ValueKind == JsonValueKind.Object ? TextOf(_source, "$id")?.TrimEnd('#') : null;
        _budget.Spend(id?.Length ?? 0);
        string absolute = Uri.TryCreate(id, UriKind.Absolute, out Uri? own) && Uri.TryCreate(own, address, out Uri? url)
            ? url.OriginalString
            : address;
        string relative = address.StartsWith("./", StringComparison.Ordinal) ? address[2..] : address;
        if (id == address || id == absolute)
        {
            return Find("#", fragment);
        }

        List<SchemaImport> matches =
            _visible.FindAll(import => import.Name == address || import.Name == relative || import.Name == absolute);
        if (matches is [{ Schema: JsonSchema imported }, ..])
        {
            DependsOnImportOrder |= matches.Exists(other => other.Schema != imported);
            JsonSchemaNode? node = imported.Find("#", fragment);
            imported.ResolveLinks();
            return node;
        }

        return fragment == "" ? _nodes.GetValueOrDefault(address) ?? _nodes.GetValueOrDefault(absolute) : null;
    }

    /// <summary>A pointer may lead to a place that was not read as a schema, such as OpenAPI's components.</summary>
    private JsonSchemaNode? Find(string resource, string fragment)
    {
        bool isPointer = fragment is "" or ['/', ..];
        string path = (isPointer ? resource : "#") + fragment;
        if (_nodes.TryGetValue(path, out JsonSchemaNode? known) || !isPointer)
        {
            return known;
        }

        JsonElement at = _source;
        foreach (string step in path.Split('/').Skip(1))
        {
            string name =
                step.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);
            if (at.ValueKind == JsonValueKind.Array
                && int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out int index)
                && index < at.GetArrayLength())
            {
                _budget.Spend(index);
                at = at[index];
            }
            else if (at.ValueKind == JsonValueKind.Object && at.TryGetProperty(name, out JsonElement child))
            {
                _budget.Spend(at.GetPropertyCount());
                at = child;
            }
            else
            {
                return null;
            }
        }

        _budget.Spend(JsonMarshal.GetRawUtf8Value(at).Length);
        return Read(at, path, resource);
    }

    private sealed record Link(JsonSchemaNode Node, string Target, string Resource);
}
