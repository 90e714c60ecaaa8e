package clients

import (
	"context"
	"slices"
	"testing"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"

	"github.com/eau2db/eau2/engine"
)

// traced returns the options of embedding.md.
func traced(tracer trace.Tracer) engine.Options {
	options := engine.Options{Trace: func(ctx context.Context, s engine.StatementInfo) (context.Context, func(engine.StatementInfo)) {
		ctx, span := tracer.Start(ctx, s.Kind, trace.WithAttributes(attribute.String("db.query.text", s.Text)))
		return ctx, func(s engine.StatementInfo) {
			span.SetAttributes(attribute.Int64("db.response.returned_rows", s.Rows), attribute.Int64("eau2.memory", s.Memory))
			if s.Err != nil {
				span.SetStatus(codes.Error, s.Err.Error())
			}
			span.End()
		}
	}}
	return options
}

func TestOpenTelemetry(t *testing.T) {
	recorder := tracetest.NewSpanRecorder()
	tracer := sdk.NewTracerProvider(sdk.WithSpanProcessor(recorder)).Tracer("test")
	e, err := engine.Open(t.Context(), traced(tracer))
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	ctx, request := tracer.Start(t.Context(), "request")
	e.Exec(ctx, "SELECT * FROM RANGE(3)")
	e.Exec(ctx, "SELECT * FROM missing")
	spans := recorder.Ended()
	if len(spans) != 2 || spans[0].Name() != "SELECT" || spans[0].Parent().SpanID() != request.SpanContext().SpanID() ||
		!slices.Contains(spans[0].Attributes(), attribute.Int64("db.response.returned_rows", 3)) || spans[1].Status().Code != codes.Error {
		t.Errorf("the spans are %+v", tracetest.SpanStubsFromReadOnlySpans(spans))
	}
}
