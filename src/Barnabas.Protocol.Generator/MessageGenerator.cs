using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Barnabas.Protocol.Generator;

/// <summary>
/// Generates a class with its codec for every <c>.message</c> file of the project. Files are compiled separately and
/// the results cached, so that a change to one schema rebuilds one class (and the tables, if its heading has changed).
/// </summary>
[Generator(LanguageNames.CSharp)]
public sealed class MessageGenerator : IIncrementalGenerator
{
    private static readonly DiagnosticDescriptor Broken = new(
        "BRN001",
        "Message schema cannot be compiled",
        "{0}",
        "Barnabas.Schema",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true);

    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        IncrementalValuesProvider<CompiledSchema> compiled = context.AdditionalTextsProvider
            .Where(static file => file.Path.EndsWith(".message", StringComparison.Ordinal))
            .Select(static (file, stop) => CompiledSchema.From(file.Path, file.GetText(stop)?.ToString() ?? ""));
        IncrementalValueProvider<MessagePlacement> placement = context.AdditionalTextsProvider
            .Where(static file => file.Path.EndsWith(MessagePlacement.ListName, StringComparison.Ordinal))
            .Select(static (file, stop) => file.GetText(stop)?.ToString() ?? "")
            .Collect()
            .Combine(context.CompilationProvider)
            .Select(static (pair, _) => new MessagePlacement(pair.Right.AssemblyName, string.Concat(pair.Left)));
        IncrementalValuesProvider<CompiledSchema> defined = compiled.Combine(placement)
            .Where(static pair => pair.Left.Heading is not { } heading || pair.Right.Defines(heading))
            .Select(static (pair, _) => pair.Left);
        context.RegisterSourceOutput(defined, static (output, schema) => Publish(output, schema));

        IncrementalValueProvider<ImmutableArray<MessageHeading>> headings = compiled
            .Where(static schema => schema.Heading is not null)
            .Select(static (schema, _) => schema.Heading!)
            .Collect();
        context.RegisterSourceOutput(
            headings.Combine(placement), static (output, pair) => PublishTables(output, pair.Left, pair.Right));
    }

    private static void PublishTables(
        SourceProductionContext output, ImmutableArray<MessageHeading> all, MessagePlacement placement)
    {
        if (placement.IsCommon)
        {
            output.AddSource("ApiKeys.g.cs", ApiTableEmitter.EmitApis(all));
            return;
        }

        output.AddSource("ApiMessages.g.cs", ApiTableEmitter.EmitFactory(all));
        output.AddSource("Records.g.cs", ApiTableEmitter.EmitRecords(all));
        output.AddSource("TypeForwards.g.cs", ApiTableEmitter.EmitForwards(all.Where(h => !placement.Defines(h))));
    }

    private static void Publish(SourceProductionContext output, CompiledSchema schema)
    {
        if (schema.Heading is not null)
        {
            output.AddSource(schema.Name + ".g.cs", schema.Source);
            return;
        }

        LinePosition position = new(schema.ErrorLine, 0);
        Location where = Location.Create(schema.Path, default, new LinePositionSpan(position, position));
        output.ReportDiagnostic(Diagnostic.Create(Broken, where, schema.Error));
    }
}
