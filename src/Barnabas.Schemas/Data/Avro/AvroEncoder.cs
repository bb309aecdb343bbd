using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Text;
using System.Text.Json;

namespace Barnabas.Schemas;

/// <summary>
/// Converts one JSON value to Avro. In both styles a union may be just its value, which takes the first branch that
/// fits, or for a number the one that keeps most of it. A decimal may be a number. Missing fields get their defaults.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The writer has nothing but memory.")]
internal sealed class AvroEncoder(WorkBudget budget)
{
    private const int FailedBranchSteps = 1000;

    private readonly BinaryWriter _output = new(new MemoryStream());
    private int _depth;

    private enum Spelling
    {
        Standard,
        Plain,

        /// <summary>
        /// The encoding of default values in a schema: standard, but unions do not name their branch.
        /// </summary>
        Default,
    }

    public byte[] Encode(AvroType root, JsonElement value, JsonStyle style)
    {
        Spelling spelling = style == JsonStyle.Plain ? Spelling.Plain : Spelling.Standard;
        if (root.Kind == "bytes")
        {
            return BytesOf(root, value, "", spelling);
        }

        Write(root, value, "", spelling);
        return ((MemoryStream)_output.BaseStream).ToArray();
    }

    private static bool MayFit(AvroType type, JsonElement value) => (type.Kind, value.ValueKind) switch
    {
        ("union", _) or ("null", JsonValueKind.Null) or ("boolean", JsonValueKind.True or JsonValueKind.False) => true,
        ("int" or "long" or "float" or "double", JsonValueKind.Number) => true,
        ("float" or "double", JsonValueKind.String) => value.GetString() is "NaN" or "Infinity" or "-Infinity",
        ("string" or "bytes" or "fixed" or "enum", JsonValueKind.String) => true,
        ("bytes" or "fixed", JsonValueKind.Number) => type.Scale is not null,
        ("array", JsonValueKind.Array) or ("map" or "record", JsonValueKind.Object) => true,
        _ => false,
    };

    /// <summary>Low for the branches to try first. Only float and double round; the others fail instead.</summary>
    private static int RankFor(AvroType branch, JsonElement number) => branch.Kind switch
    {
        "int" or "long" when !number.TryGetInt64(out _) => 2,
        "double" => 1,
        "float" => 3,
        _ => 0,
    };

    private static FormatException Mismatch(AvroType type, JsonElement value, string path) =>
        JsonData.Mismatch(path, value, $"of the type {type}");

    private static byte[] BytesOf(AvroType type, JsonElement value, string path, Spelling spelling)
    {
        byte[] bytes = !MayFit(type, value) ? throw Mismatch(type, value, path)
            : value.ValueKind == JsonValueKind.Number ? DecimalOf(type, value, path)
            : spelling == Spelling.Plain ? JsonData.FromBase64(value) ?? throw JsonData.Mismatch(path, value, "base64")
            : value.GetString()!.All(static sign => sign <= byte.MaxValue) ? Encoding.Latin1.GetBytes($"{value}")
            : throw JsonData.Mismatch(path, value, "a string of bytes, whose characters go up to \\u00FF");
        return type.Kind == "fixed" && bytes.Length != type.Size
            ? throw JsonData.Mismatch(path, value, $"{type.Size} bytes long")
            : bytes;
    }

    private static byte[] DecimalOf(AvroType type, JsonElement value, string path)
    {
        ExactNumber number = ExactNumber.Of(value);
        int shift = number.Exponent + type.Scale!.Value;
        BigInteger unscaled = number.Digits * BigInteger.Pow(10, Math.Max(shift, 0));
        if (shift < 0 || (!unscaled.IsZero && $"{BigInteger.Abs(unscaled)}".Length > type.Precision))
        {
            throw JsonData.Mismatch(
                path, value, $"a decimal of {type.Precision} digits with {type.Scale} after the point");
        }

        byte[] bytes = unscaled.ToByteArray(isBigEndian: true);
        int padding = type is { Kind: "fixed", Size: <= ushort.MaxValue } ? Math.Max(0, type.Size - bytes.Length) : 0;
        return [.. Enumerable.Repeat(unscaled.Sign < 0 ? byte.MaxValue : (byte)0, padding), .. bytes];
    }

    private void Write(AvroType type, JsonElement value, string path, Spelling spelling)
    {
        budget.Spend(WorkBudget.NodeSteps + (path.Length / 16));
        switch (type.Kind)
        {
            case var _ when !MayFit(type, value):
                throw Mismatch(type, value, path);
            case "boolean":
                _output.Write(value.GetBoolean());
                break;
            case "int" or "long":
                WriteLong((type.Kind == "int" ? JsonData.Integer<int>($"{value}") : JsonData.Integer<long>($"{value}"))
                    ?? throw Mismatch(type, value, path));
                break;
            case "float":
                _output.Write(JsonData.Real<float>(value) ?? throw Mismatch(type, value, path));
                break;
            case "double":
                _output.Write(JsonData.Real<double>(value) ?? throw Mismatch(type, value, path));
                break;
            case "string":
                WriteSized(Encoding.UTF8.GetBytes($"{value}"));
                break;
            case "bytes":
                WriteSized(BytesOf(type, value, path, spelling));
                break;
            case "fixed":
                _output.Write(BytesOf(type, value, path, spelling));
                break;
            case "enum":
                WriteLong(type.SymbolList.IndexOf($"{value}") is >= 0 and var index
                    ? index
                    : throw JsonData.Mismatch(path, value, $"a symbol of {type}"));
                break;
            case "union":
                WriteUnion(type, value, path, spelling);
                break;
            case "array" or "map" or "record":
                BinaryInput.CheckDepth(++_depth);
                WriteParts(type, value, path, spelling);
                _depth--;
                break;
        }
    }

    private void WriteParts(AvroType type, JsonElement value, string path, Spelling spelling)
    {
        if (type.Kind == "record")
        {
            WriteRecord(type, value, path, spelling);
            return;
        }

        List<(string Name, JsonElement Value)> parts = type.Kind == "map"
            ? [.. value.EnumerateObject().Select(static member => (member.Name, member.Value))]
            : [.. value.EnumerateArray().Select(static (item, index) => ($"{index}", item))];
        if (parts is not [])
        {
            WriteLong(parts.Count);
        }

        foreach ((string name, JsonElement part) in parts)
        {
            if (type.Kind == "map")
            {
                WriteSized(Encoding.UTF8.GetBytes(name));
            }

            Write(type.Children[0], part, $"{path}/{name}", spelling);
        }

        WriteLong(0);
    }

    private void WriteRecord(AvroType type, JsonElement value, string path, Spelling spelling)
    {
        Dictionary<string, JsonElement> given = [];
        foreach (JsonProperty member in value.EnumerateObject())
        {
            given[member.Name] = type.Fields.ContainsKey(member.Name) || spelling == Spelling.Default
                ? member.Value
                : throw new FormatException(JsonData.At(path, $"{type} has no field {JsonData.Excerpt(member.Name)}"));
        }

        foreach (AvroType.Field field in type.FieldList)
        {
            bool isGiven = given.TryGetValue(field.Name, out JsonElement part);
            if (!isGiven && !field.Source.TryGetProperty("default", out part))
            {
                throw new FormatException(JsonData.At(path, $"the field {field.Name} is missing"));
            }

            Write(field.Type, part, $"{path}/{field.Name}", isGiven ? spelling : Spelling.Default);
        }
    }

    private void WriteUnion(AvroType union, JsonElement value, string path, Spelling spelling)
    {
        budget.Spend(union.Children.Count);
        List<(int Index, JsonElement Value)> choices = [];
        JsonProperty? named =
            spelling == Spelling.Standard && value.ValueKind == JsonValueKind.Object && value.GetPropertyCount() == 1
                ? value.EnumerateObject().First()
                : null;
        for (int index = 0; index < union.Children.Count; index++)
        {
            if (named?.NameEquals(union.Children[index].ToString()) == true)
            {
                choices = [(index, named.Value.Value)];
                break;
            }

            if (MayFit(union.Children[index], value))
            {
                choices.Add((index, value));
            }
        }

        if (value.ValueKind == JsonValueKind.Number && spelling != Spelling.Default)
        {
            choices = [.. choices.OrderBy(choice => RankFor(union.Children[choice.Index], value))];
        }

        (long start, int depth) = (_output.BaseStream.Length, _depth);
        foreach ((int index, JsonElement content) in choices)
        {
            try
            {
                WriteLong(index);
                Write(union.Children[index], content, path, spelling);
                return;
            }
            catch (FormatException) when (choices.Count > 1)
            {
                budget.Spend(FailedBranchSteps + _output.BaseStream.Length - start);
                _output.BaseStream.SetLength(start);
                _depth = depth;
            }
        }

        throw JsonData.Mismatch(
            path, value, $"of one of the types {JsonData.Excerpt(string.Join(", ", union.Children), 200)}");
    }

    private void WriteLong(long number) => _output.Write7BitEncodedInt64((number << 1) ^ (number >> 63));

    private void WriteSized(byte[] bytes)
    {
        budget.Spend(bytes.Length);
        WriteLong(bytes.Length);
        _output.Write(bytes);
    }
}
