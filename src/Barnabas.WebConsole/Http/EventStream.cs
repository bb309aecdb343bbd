using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Barnabas.WebConsole;

/// <summary>Server-sent events whose data is JSON. Sending waits while the browser does not read.</summary>
internal sealed class EventStream(ApiCall call)
{
    /// <summary>Runs the work; once the stream has begun, an error is its last event.</summary>
    public static async Task RunAsync(ApiCall call, Func<EventStream, Task> work)
    {
        EventStream events = new(call);
        try
        {
            await work(events);
        }
        catch (Exception failure) when (call.Response.HasStarted && !call.Cancellation.IsCancellationRequested
            && ApiException.From(failure) is { } known)
        {
            await events.SendAsync("failure", known.View);
        }
    }

    public async Task SendAsync(string name, object data)
    {
        if (!call.Response.HasStarted)
        {
            call.Response.ContentType = "text/event-stream";
            // Otherwise nginx collects the events.
            call.Response.Headers["X-Accel-Buffering"] = "no";
        }

        Encoding.UTF8.GetBytes($"event: {name}\ndata: ", call.Response.BodyWriter);
        using (Utf8JsonWriter json = new(call.Response.BodyWriter))
        {
            JsonSerializer.Serialize(json, data, data.GetType(), ConsoleJson.Default);
        }

        call.Response.BodyWriter.Write("\n\n"u8);
        await call.Response.BodyWriter.FlushAsync(call.Cancellation);
    }
}
