using System.Text.Json;

namespace Barnabas.Schemas;

/// <summary>The rules of schema resolution in Avro's specification.</summary>
internal sealed class AvroCompatibility(Comparison comparison)
{
    public void Check(string step, AvroType reader, AvroType writer) => comparison.Visit(step, reader, writer, () =>
    {
        if (writer.Kind == "union")
        {
            writer.Children.ForEach(branch => Check("", reader, branch));
        }
        else if (reader.Kind == "union")
        {
            CheckBranch(reader, writer);
        }
        else if (!Matches(reader, writer))
        {
            comparison.Report($"the reader's type {reader} cannot read the writer's type {writer}");
        }
        else
        {
            CheckContent(reader, writer);
            CheckLogicalType(reader, writer);
        }
    });

    private static bool IsPromotion(string from, string to) => (from, to) is ("int", "long" or "float" or "double")
        or ("long", "float" or "double") or ("float", "double") or ("string", "bytes") or ("bytes", "string");

    private bool Matches(AvroType reader, AvroType writer)
    {
        comparison.Budget.Spend(WorkBudget.NodeSteps + reader.Aliases.Count);
        return reader.Kind == writer.Kind
            ? reader.Name == writer.Name || reader.Aliases.Contains(writer.FullName!)
            : IsPromotion(writer.Kind, reader.Kind);
    }

    /// <summary>
    /// A reader picks its branch by the name alone, and the writer's own type before a promotion, so another branch
    /// that would fit does not help.
    /// </summary>
    private void CheckBranch(AvroType union, AvroType writer)
    {
        List<AvroType> matching = union.Children.FindAll(branch => Matches(branch, writer));
        if (matching.Count == 0)
        {
            comparison.Report($"the reader's union has no branch for the writer's type {writer}");
            return;
        }

        Check("", matching.Find(branch => branch.ToString() == writer.ToString()) ?? matching[0], writer);
    }

    /// <summary>Libraries give the writer's number the reader's scale or unit, without converting it.</summary>
    private void CheckLogicalType(AvroType reader, AvroType writer)
    {
        if (reader.Scale is not null && writer.Scale is not null
            && (reader.Scale != writer.Scale || reader.Precision < writer.Precision))
        {
            comparison.Report($"the reader's decimal has precision {reader.Precision} and scale {reader.Scale}, "
                + $"the writer's {writer.Precision} and {writer.Scale}");
        }
        else if ((reader.IsBigDecimal && writer.Scale is not null) || (writer.IsBigDecimal && reader.Scale is not null))
        {
            comparison.Report("a decimal and a big-decimal have different encodings");
        }
        else if (reader.TimeUnit is not null && writer.TimeUnit is not null && reader.TimeUnit != writer.TimeUnit)
        {
            comparison.Report($"the reader's time has another unit: {reader.TimeUnit} instead of {writer.TimeUnit}");
        }
    }

    private void CheckContent(AvroType reader, AvroType writer)
    {
        switch (reader.Kind)
        {
            case "array" or "map":
                Check(reader.Kind == "map" ? "values" : "items", reader.Children[0], writer.Children[0]);
                break;
            case "fixed" when reader.Size != writer.Size:
                comparison.Report($"{reader} has {reader.Size} bytes for the reader, {writer.Size} for the writer");
                break;
            case "enum" when reader.DefaultSymbol is null:
                comparison.Budget.Spend((long)writer.Symbols.Count * WorkBudget.NodeSteps);
                foreach (string symbol in writer.Symbols.Where(symbol => !reader.Symbols.Contains(symbol)))
                {
                    comparison.Report($"the reader's enum {reader} lacks the symbol {symbol}, and has no default");
                }

                break;
            case "record":
                HashSet<string> taken = [];
                foreach (AvroType.Field field in reader.FieldList)
                {
                    CheckField(field, writer, taken);
                }

                break;
        }
    }

    /// <param name="taken">The writer's fields that other fields read. Libraries read each only once.</param>
    private void CheckField(AvroType.Field field, AvroType writer, HashSet<string> taken)
    {
        comparison.Budget.Spend((field.Aliases.Count + 1L) * WorkBudget.NodeSteps);
        string[] names = [.. field.Aliases.Append(field.Name).Distinct().Where(writer.Fields.ContainsKey)];
        if (names.Length > 1 || !Array.TrueForAll(names, taken.Add))
        {
            comparison.Report($"the aliases of the reader's field {field.Name} are ambiguous for the writer's fields");
        }
        else if (names is [var name])
        {
            Check(field.Name, field.Type, writer.Fields[name].Type);
        }
        else if (!field.Source.TryGetProperty("default", out JsonElement value))
        {
            comparison.Report($"the reader's field {field.Name} has no default, and the writer lacks it");
        }
        else if (!Fits(value, field.Type))
        {
            comparison.Report($"the writer lacks the field {field.Name}, whose default is no {field.Type}");
        }
    }

    private bool Fits(JsonElement value, AvroType type)
    {
        comparison.Budget.Spend(WorkBudget.NodeSteps);
        return (type.Kind, value.ValueKind) switch
        {
            ("union", _) => type.Children.Exists(branch => Fits(value, branch)),
            ("null", JsonValueKind.Null) or ("boolean", JsonValueKind.True or JsonValueKind.False) => true,
            ("int", JsonValueKind.Number) => value.TryGetInt32(out _),
            ("long", JsonValueKind.Number) => value.TryGetInt64(out _),
            ("float" or "double", JsonValueKind.Number) => true,
            ("float" or "double", JsonValueKind.String) => value.GetString() is "NaN" or "Infinity" or "-Infinity",
            ("string" or "bytes" or "fixed", JsonValueKind.String) => true,
            ("enum", JsonValueKind.String) => type.Symbols.Contains(value.GetString()!),
            ("array", JsonValueKind.Array) or ("map" or "record", JsonValueKind.Object) => PartsFit(value, type),
            _ => false,
        };
    }

    private bool PartsFit(JsonElement value, AvroType type)
    {
        bool fits = true;
        if (type.Kind == "array")
        {
            foreach (JsonElement item in value.EnumerateArray())
            {
                fits &= Fits(item, type.Children[0]);
            }
        }
        else if (type.Kind == "map")
        {
            foreach (JsonProperty entry in value.EnumerateObject())
            {
                fits &= Fits(entry.Value, type.Children[0]);
            }
        }
        else
        {
            comparison.Budget.Spend(type.Fields.Count * (value.GetPropertyCount() + 1L));
            fits = type.FieldList.All(field => value.TryGetProperty(field.Name, out JsonElement part)
                ? Fits(part, field.Type)
                : field.Source.TryGetProperty("default", out _));
        }

        return fits;
    }
}
