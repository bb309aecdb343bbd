using System.Globalization;

namespace Barnabas.Cli;

/// <summary>Prints what <c>share-consumer-perf-test</c> measures, as comma-separated values or as JSON.</summary>
internal sealed class ShareConsumerReport(bool asJson, string dateFormat)
{
    public const string Header =
        "start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms";

    private readonly string _format = ConsumerReport.ToDotNet(dateFormat);

    /// <summary>As in Kafka's tool, the totals are printed next to the rates of the interval.</summary>
    public void PrintInterval(int consumer, ShareConsumption interval, ShareConsumption total) =>
        Console.Out.WriteLine(
            asJson ? Json("interval", consumer, interval) : $"{Line(interval, total)} for share consumer {consumer}");

    public void PrintConsumer(int consumer, string clientId, ShareConsumption total) => TextOutput.WriteLine(asJson
        ? Json("consumer", consumer, total)
        : $"Share consumer {consumer} having client id {clientId} consumption metrics- {Line(total, total)}");

    public void PrintGroup(ShareConsumption total) =>
        Console.Out.WriteLine(asJson ? Json("group", null, total) : Line(total, total));

    private static string Json(string scope, int? consumer, ShareConsumption consumed) => JsonText.Of(json =>
    {
        json.WriteStartObject();
        json.WriteString("scope", scope);
        GroupColumns.WriteNumber(json, "consumer", consumer);
        json.WriteString("start", consumed.Start);
        json.WriteString("end", consumed.End);
        json.WriteNumber("megabytes", Math.Round(consumed.Megabytes, 4));
        json.WriteNumber("megabytesPerSecond", Math.Round(consumed.Megabytes / consumed.Seconds, 4));
        json.WriteNumber("records", consumed.Records);
        json.WriteNumber("recordsPerSecond", Math.Round(consumed.Records / consumed.Seconds, 4));
        json.WriteNumber("fetchMs", consumed.Milliseconds);
        json.WriteEndObject();
    });

    private string Line(ShareConsumption rates, ShareConsumption total) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Text(rates.Start)}, {Text(rates.End)}, {total.Megabytes:F4}, {rates.Megabytes / rates.Seconds:F4}, "
        + $"{rates.Records / rates.Seconds:F4}, {total.Records}, {rates.Milliseconds}");

    private string Text(DateTimeOffset at) => at.ToLocalTime().ToString(_format, CultureInfo.InvariantCulture);
}
