using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Avro;
using Avro.Generic;
using Avro.IO;
using Barnabas.Configuration;
using Barnabas.Host;
using Barnabas.Schemas;
using Barnabas.Security.Tests;
using Field = Google.Protobuf.WellKnownTypes.Field;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit.Abstractions;

namespace Barnabas.WebConsole.Tests;

/// <summary>The records are written by the libraries of Apache and Google.</summary>
[Collection(nameof(OpenNode))]
public sealed class DecodingTests(OpenNode node, ITestOutputHelper output)
{
    private const string Order = """
        {"type":"record","name":"Order","namespace":"shop","fields":[
          {"name":"id","type":"long"}, {"name":"note","type":["null","string"]},
          {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":3}},
          {"name":"state","type":{"type":"enum","name":"State","symbols":["NEW","PAID"]}},
          {"name":"sizes","type":{"type":"array","items":"double"}},
          {"name":"tags","type":{"type":"map","values":"boolean"}}, {"name":"next","type":["null","Order"]}]}
        """;

    /// <summary>Has the field numbers of Google's Struct, Type and Field.</summary>
    private const string Proto = """
        syntax = "proto3"; package a.b; option note = "} // {";
        message Table { map<string, Cell> cells = 1; /* message Hidden {} */
          message Cell { oneof kind { double number = 2; string text = 3 [(x) = { a: [1] }]; .a.b.Table table = 5; } } }
        message Shape { string name = 1; repeated Part parts = 2; repeated string words = 3; reserved 9 to 11;
          message Part { enum Kind { NONE = 0; REAL = 0x1; } Kind kind = 1; optional int32 number = 3; } }
        message Packed { repeated sint64 numbers = 1; google.protobuf.Timestamp at = 2; uint64 big = 3; }
        """;

    [Fact]
    public void Avro_becomes_json()
    {
        const string Rest = "\"price\":-0.050,\"state\":\"PAID\",\"sizes\":[0.1,\"NaN\"],\"tags\":{\"a\":true}";
        const string Next = $"{{\"id\":-1,\"note\":null,{Rest},\"next\":null}}";
        Assert.Equal(
            $"{{\"id\":9223372036854775807,\"note\":\"n\",{Rest},\"next\":{Next}}}",
            Decode(CodecOf(SchemaFormat.Avro, Order), AvroOrder()));
    }

    [Fact]
    public void Protobuf_becomes_json()
    {
        RecordCodec decoder = CodecOf(SchemaFormat.Protobuf, Proto);
        Assert.Equal(
            """{"cells":{"n":{"number":1.5},"t":{"table":{"cells":{"":{"text":"x"}}}}}}""",
            Decode(decoder, ProtoTable()));
        Google.Protobuf.WellKnownTypes.Type shape = new()
        {
            Name = "s",
            Oneofs = { "a", "b" },
            Fields = { new Field { Kind = Field.Types.Kind.TypeDouble, Number = -7, Packed = true } },
        };
        Assert.Equal(
            """{"name":"s","parts":[{"kind":"REAL","number":-7,"8":1}],"words":["a","b"]}""",
            Decode(decoder, [2, 2, .. shape.ToByteArray()]));
        Assert.Equal(
            """{"numbers":[-1,150],"at":{"seconds":5},"big":18446744073709551615}""",
            Decode(decoder, Convert.FromHexString("0204" + "0a0301ac02" + "12020805" + "18ffffffffffffffffff01")));
    }

    [Fact]
    public void Damaged_records_are_decoded_or_refused()
    {
        Random random = new(7);
        int refused = 0;
        (RecordCodec, byte[])[] kinds =
            [(CodecOf(SchemaFormat.Avro, Order), AvroOrder()), (CodecOf(SchemaFormat.Protobuf, Proto), ProtoTable())];
        foreach ((RecordCodec decoder, byte[] good) in kinds)
        {
            for (int round = 0; round < 1000; round++)
            {
                byte[] bad = [.. good];
                random.NextBytes(bad.AsSpan(random.Next(bad.Length - 1), 2));
                Exception? failure = Record.Exception(() => JsonNode.Parse(Decode(decoder, bad)));
                Assert.True(failure is null or FormatException, $"{Convert.ToHexString(bad)}: {failure}");
                refused += failure is null ? 0 : 1;
            }
        }

        Assert.InRange(refused, 1, 1999);
    }

    [Fact]
    public void Damaged_schemas_and_records_are_decoded_or_refused() =>
        output.WriteLine("seeds: " + FuzzSeeds.Run(2000, random =>
        {
            bool isAvro = random.Next(2) == 0;
            byte[] text = Encoding.UTF8.GetBytes(isAvro ? Order : Proto);
            string schema = Encoding.UTF8.GetString(random.Next(2) == 0 ? text : Mutations.Of(text, random));
            RecordCodec decoder;
            try
            {
                decoder = isAvro ? CodecOf(SchemaFormat.Avro, schema) : CodecOf(SchemaFormat.Protobuf, schema);
            }
            catch (InvalidSchemaException)
            {
                // What SchemaCatalog reports as an unreadable schema.
                return;
            }

            byte[] record = Mutations.Of(isAvro ? AvroOrder() : ProtoTable(), random);
            Exception? failure = Record.Exception(() => JsonNode.Parse(Decode(decoder, record)));
            Assert.True(failure is null or FormatException, $"{Convert.ToHexString(record)} {schema}: {failure}");
        }));

    [Theory]
    [InlineData("""{"type":"array","items":"null"}""", "feffffffffffffff7f")]
    [InlineData("""{"type":"record","name":"R","fields":[{"name":"r","type":"R"}]}""", "")]
    public void Endless_values_are_refused(string schema, string hex) => Assert.Contains(
        "too large",
        Assert.Throws<FormatException>(() => Decode(CodecOf(SchemaFormat.Avro, schema), Convert.FromHexString(hex)))
            .Message);

    [Fact]
    public async Task An_ambiguous_message_type_is_reported_in_records_searches_and_exports()
    {
        const string Response = """
            {"schemaType":"PROTOBUF",
             "schema":"message O { map<int32, int32> m = 1; message A {} message B { optional int32 b = 1; } }"}
            """;
        using HttpServer registry = HttpServer.Start(
            new HostAndPort("127.0.0.1", 0),
            NullLoggerFactory.Instance,
            static context => context.Response.WriteAsync(Response),
            false);
        await using Served console =
            new(Served.OptionsFor(node.Cluster) with { SchemaRegistry = new UriBuilder(registry.Address).Uri });
        using Browser browser = await console.OpenAsync();
        await node.Cluster.CreateTopicAsync("ambiguous");
        byte[] value = [0, 0, 0, 0, 1, 4, 0, 2, 8, 7];
        await node.ProduceAsync([new Client.ProducerRecord("ambiguous") { Value = value }]);

        JsonNode page = await browser.GetAsync("records?topic=ambiguous");
        Assert.Equal("{\"b\":7}", page.At("records.0.value.text"));
        Assert.Contains("O.B or O.A", page.At("records.0.value.error"));
        var events = await browser.EventsAsync("records/search?topic=ambiguous&where=a%3D7").ToListAsync();
        Assert.Contains("O.B or O.A", events[^1].Data.At("warnings.0"));

        await node.ProduceAsync([new Client.ProducerRecord("ambiguous") { Key = value[..^2] }]);
        string csv = await browser.Http.GetStringAsync("api/records/export?topic=ambiguous&format=csv");
        csv = csv.Replace("\"\"", "'", StringComparison.Ordinal);
        Assert.Matches("{'@warning':'[^']*O.B or O.A[^']*','b':7}", csv);
        Assert.Matches("{'@warning':'[^']*O.B or O.A[^']*'}", csv);
    }

    [Fact]
    public async Task Schemas_come_from_the_registry_once()
    {
        List<string> asked = [];
        using HttpServer registry =
            HttpServer.Start(new HostAndPort("127.0.0.1", 0), NullLoggerFactory.Instance, Answer, false);
        await using Served console = new(Served.OptionsFor(node.Cluster) with
        {
            SchemaRegistry = new UriBuilder(registry.Address) { UserName = "a", Password = "b" }.Uri,
        });
        using Browser browser = await console.OpenAsync();
        await node.Cluster.CreateTopicAsync("typed");
        byte[][] values =
        [
            [0, 0, 0, 0, 1, .. AvroOrder()], [0, 0, 0, 0, 2, .. ProtoTable()], [0, 0, 0, 0, 3, .. "[1]"u8],
            [0, 0, 0, 0, 1, 255], [0, 0, 0, 0, 9], [0, 0, 0, 0, 9],
        ];
        await node.ProduceAsync(
            values.Reverse().Select(static value => new Client.ProducerRecord("typed") { Value = value }));

        JsonNode records = (await browser.GetAsync("records?topic=typed"))["records"]!;
        Assert.Equal(["avro", "protobuf", "json", "hex", "hex", "hex"], records.Each("value.format"));
        Assert.StartsWith("{\"id\":9223372036854775807,", records.At("0.value.text"));
        Assert.Equal("The record does not fit schema 1: it ends too early", records.At("3.value.error"));
        Assert.Equal("The schema registry answers 404 for schema 9.", records.At("4.value.error"));
        Assert.Equal(asked.Distinct(), asked);
        var events = await browser.EventsAsync("records/search?topic=typed&where=next.state%3DPAID").ToListAsync();
        Assert.Equal(("1", "unreadable"), (events[^1].Data.At("matches"), events[^1].Data.At("reason")));

        Task Answer(HttpContext context)
        {
            asked.Add(context.Request.Path);
            object? schema = context.Request.Headers.Authorization != "Basic YTpi" ? null : asked[^1] switch
            {
                "/schemas/ids/1" => new
                {
                    schema = "\"shop.Order\"",
                    references = new[] { new { name = "shop.Order", subject = "order", version = 1 } },
                },
                "/subjects/order/versions/1" => new { schema = Order },
                "/schemas/ids/2" => new { schema = Proto, schemaType = "PROTOBUF" },
                "/schemas/ids/3" => new { schema = "{}", schemaType = "JSON" },
                _ => null,
            };
            context.Response.StatusCode = schema is null ? 404 : 200;
            return context.Response.WriteAsync(JsonSerializer.Serialize(schema ?? new { }));
        }
    }

    private static RecordCodec CodecOf(SchemaFormat format, string text) =>
        RecordCodec.Of(new StoredSchema(format, text, []), static _ => throw new KeyNotFoundException());

    private static string Decode(RecordCodec decoder, byte[] data)
    {
        ArrayBufferWriter<byte> text = new();
        using (Utf8JsonWriter json = new(text))
        {
            decoder.Decode(data, json);
        }

        return Encoding.UTF8.GetString(text.WrittenSpan);
    }

    private static byte[] ProtoTable() =>
        [0, .. Struct.Parser.ParseJson("""{"n":1.5,"t":{"":"x"}}""").ToByteArray()];

    private static byte[] AvroOrder()
    {
        RecordSchema schema = (RecordSchema)Schema.Parse(Order);
        using MemoryStream bytes = new();
        new GenericDatumWriter<GenericRecord>(schema)
            .Write(Make(long.MaxValue, "n", Make(-1, null, null)), new BinaryEncoder(bytes));
        return bytes.ToArray();

        GenericRecord Make(long id, string? note, GenericRecord? next)
        {
            GenericRecord order = new(schema);
            order.Add("id", id);
            order.Add("note", note);
            order.Add("price", new AvroDecimal(-0.050m));
            order.Add("state", new GenericEnum((EnumSchema)schema["state"].Schema, "PAID"));
            order.Add("sizes", new[] { 0.1, double.NaN });
            order.Add("tags", new Dictionary<string, object> { ["a"] = true });
            order.Add("next", next);
            return order;
        }
    }
}
