using System.Text;

namespace Barnabas.Schemas;

/// <summary>The types of a .proto file and its imports. Only <see cref="Add"/> is not thread-safe.</summary>
internal sealed class ProtoMessages
{
    /// <summary>Registries do not store these files. Values of other unknown types are shown as bytes.</summary>
    private static readonly string[] WellKnown =
    [
        """
        syntax = "proto3"; package google.protobuf;
        message Timestamp { int64 seconds = 1; int32 nanos = 2; }
        message Duration { int64 seconds = 1; int32 nanos = 2; }
        message Any { string type_url = 1; bytes value = 2; }
        message Empty {} message FieldMask { repeated string paths = 1; }
        message DoubleValue { double value = 1; } message FloatValue { float value = 1; }
        message Int64Value { int64 value = 1; } message UInt64Value { uint64 value = 1; }
        message Int32Value { int32 value = 1; } message UInt32Value { uint32 value = 1; }
        message BoolValue { bool value = 1; } message StringValue { string value = 1; }
        message BytesValue { bytes value = 1; }
        message Struct { map<string, Value> fields = 1; } message ListValue { repeated Value values = 1; }
        enum NullValue { NULL_VALUE = 0; }
        message Value { oneof kind { NullValue null_value = 1; double number_value = 2; string string_value = 3;
          bool bool_value = 4; Struct struct_value = 5; ListValue list_value = 6; } }
        """,
        """
        syntax = "proto3"; package google.type;
        message Date { int32 year = 1; int32 month = 2; int32 day = 3; }
        message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }
        message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }
        message LatLng { double latitude = 1; double longitude = 2; } message Decimal { string value = 1; }
        """,
        """
        syntax = "proto3"; package confluent.type;
        message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }
        """,
    ];

    /// <summary>The types of all files, whether or not they import each other.</summary>
    private readonly ProtoNames _all;
    private readonly Dictionary<ProtoFile, ProtoNames> _exports = [];
    private readonly Dictionary<ProtoType, ProtoMessage> _messages = [];

    public ProtoMessages(WorkBudget budget)
    {
        _all = new ProtoNames(budget);
        Array.ForEach(WellKnown, text => Add(new(SchemaFormat.Protobuf, text, []), []));
    }

    public ProtoMessage this[ProtoType declared] => _messages[declared];

    /// <param name="imports">The files of its references, which have been added.</param>
    public ProtoFile Add(StoredSchema schema, List<ProtoFile> imports)
    {
        (string text, WorkBudget budget) = (schema.Text, _all.Budget);
        budget.Spend(text.Length);
        // An imported schema can be stored as a descriptor.
        ProtoFile file = ProtoFile.Parse(
            text != "" && ProtoFile.IsDescriptor(text) ? ProtoFile.TextOfDescriptor(text, _all) : text, budget);
        ILookup<string, ProtoNames> exports = schema.References.Zip(imports)
            .ToLookup(static pair => pair.First.Name, pair => _exports[pair.Second]);
        ProtoFileNames names = new(file, path => exports[path].FirstOrDefault(), budget);
        _exports[file] = names.Exported;
        List<ProtoType> types = [.. file.Root.Descendants()];
        types.ForEach(type => (_all.Types[type.FullName], _messages[type]) = (type, new ProtoMessage(type)));
        foreach (ProtoType type in types)
        {
            ProtoMessage message = _messages[type];
            foreach (ProtoField declared in type.Fields)
            {
                ProtoMessage.Field field = type.IsEnum
                    ? new(declared.Name, declared.Number, "")
                    : Describe(declared, type, file, names.Visible);
                message.ByNumber.TryAdd(field.Number, field);
                message.ByName[field.Name] = field;
                message.ByName.TryAdd(field.JsonName, field);
                if (declared.IsRequired)
                {
                    message.Required.Add(field);
                }
            }
        }

        return file;
    }

    private static bool Has(ProtoField field, string option) => field.Options.Contains(option);

    private static string JsonNameOf(ProtoField field) => field.Options.Select(static option => option.Split(" = ", 2))
        .FirstOrDefault(static parts => parts is ["json_name", ['"' or '\'', ..]]) is [_, var literal]
            ? Encoding.UTF8.GetString(ProtoLiteral.ReadString(new(literal)))
            : field.DefaultJsonName;

    /// <summary>
    /// The registry's choice; of a built-in import, which has only names, the definition. Other registries accept types
    /// that are not imported, so these are searched last.
    /// </summary>
    private ProtoType? FindType(string name, ProtoType scope, ProtoNames visible) =>
        visible.FindType(name, scope.FullName) is not { } found ? _all.FindType(name, scope.FullName)
        : _messages.ContainsKey(found) ? found
        : _all.Types.GetValueOrDefault(found.FullName);

    private ProtoMessage.Field Describe(ProtoField field, ProtoType scope, ProtoFile file, ProtoNames visible)
    {
        ProtoType? found = ProtoField.EncodingOf(field.Type) is null ? FindType(field.Type, scope, visible) : null;
        if (field.Label == "repeated" && found is { IsMapEntry: true, Fields: [var key, var value] })
        {
            return Describe(field with { Label = "", KeyType = key.Type, Type = value.Type }, scope, file, visible);
        }

        ProtoMessage? target = found is null ? null : _messages[found];
        ProtoMessage.Field plain = new(field.Name, field.Number, field.Type, target)
        {
            RequiresUtf8 = file.Syntax != "proto2" && field.Features.Utf8Validation != "NONE",
        };
        return plain with
        {
            JsonName = JsonNameOf(field),
            Entry = field.KeyType is null ? null : new ProtoMessage(new ProtoType($"{scope.FullName}.{field.Name}"))
            {
                ByNumber =
                {
                    [1] = new("key", 1, field.KeyType) { RequiresUtf8 = plain.RequiresUtf8 },
                    [2] = plain with { Number = 2 },
                },
            },
            Oneof = field.Oneof,
            IsRepeated = field.IsRepeated,
            IsPacked = Has(field, "packed = true") || (file.Syntax != "proto2" && !Has(field, "packed = false")
                && field.Features.RepeatedFieldEncoding != "EXPANDED"),
            IsImplicit = field is { Label: "", Oneof: null } && target is not { IsEnum: false }
                && (file.Syntax == "proto3" || field.Features.FieldPresence == "IMPLICIT"),
            IsGroup = field.IsGroup || (field.IsDelimited && target is { IsEnum: false }),
        };
    }
}
